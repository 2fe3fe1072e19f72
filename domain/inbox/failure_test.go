package inbox

import (
	"strings"
	"testing"
)

// Rules: ACK-4.1
func TestAFailureHasItsPasswordsMasked(t *testing.T) {
	for reason, want := range map[string]string{
		"dial postgres://shop:s3cret@db/shop: refused": "dial postgres://shop:******@db/shop: refused",
		"OperationalError: host=db password=s3cret":    "OperationalError: host=db password=******",
		"open shop:s3cret@tcp(db)/shop":                "open shop:******@tcp(db)/shop",
		"no order 7 for ann@example.com, status=404":   "no order 7 for ann@example.com, status=404",
	} {
		if got := (Lease{}).Failure(reason, 0).Error; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Rules: ACK-4.1
func TestAFailureThatIsCutInAPasswordShowsNoneOfIt(t *testing.T) {
	const line = "postgres://shop:ZZZZZZZZ@db/shop "
	for padding := range len(line) {
		got := (Lease{}).Failure(strings.Repeat(".", padding)+strings.Repeat(line, 100), 0).Error
		if strings.Contains(got, "Z") {
			t.Fatalf("with %d more bytes: %s", padding, got)
		}
		if imported := (Lease{}).Failure(got, 0).Error; imported != got {
			t.Fatalf("an import changes %q to %q", got, imported)
		}
	}
}
