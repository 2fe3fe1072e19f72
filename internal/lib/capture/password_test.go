package capture

import (
	"fmt"
	"strings"
	"testing"
)

// excerptsOf returns each form in which the end of an output can be stored.
func excerptsOf(printed string) []string {
	tail := NewTail()
	fmt.Fprint(tail, printed)
	return []string{tail.Quote(), tail.LastLine(), tail.Text(), tail.Censor(printed)}
}

// Rules: OUT-15.17, WORK-3.4
func TestOnlyThePasswordOfAURLIsMasked(t *testing.T) {
	for printed, want := range map[string]string{
		"cannot reach postgres://shop:s3%40t@db/shop: refused": "cannot reach postgres://shop:******@db/shop: refused",
		"redis://:a#b@c@cache:6379 and amqp://u:pw@mq":         "redis://:*****@cache:6379 and amqp://u:**@mq",
		"smtp://ann@example.com:pw@mail":                       "smtp://ann@example.com:**@mail",
		"postgres://shop@db:5432/shop":                         "postgres://shop@db:5432/shop",
		"http://localhost:5173/@vite/client":                   "http://localhost:5173/@vite/client",
		"http://localhost:3000 for ann@example.com":            "http://localhost:3000 for ann@example.com",
	} {
		for _, got := range excerptsOf(printed) {
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

// Rules: OUT-15.17
func TestAnExcerptThatBeginsInAPasswordShowsNoneOfIt(t *testing.T) {
	const line = "postgres://shop:ZZZZZZZZZZZZ@db/shop "
	for padding := range len(line) {
		for _, got := range excerptsOf(strings.Repeat(line, 100) + strings.Repeat(".", padding)) {
			if strings.Contains(got, "Z") {
				t.Fatalf("with %d more bytes: %s", padding, got)
			}
		}
	}
}
