package receipts

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: RCPT-1.4
func TestAFingerprintFindsItsTextAndNoSimilarOne(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		words := func(count int) (text string) {
			for range count {
				text += []string{"build", " ", "é", "<", `"`, "17", "\n", "&"}[random.IntN(8)]
			}
			return text
		}
		text := "Lead.\nsecret" + words(random.IntN(30))
		fingerprint := FingerprintOf(text)
		line := func(text string) []byte {
			return []byte(domain.JSON(words(random.IntN(9)) + text + words(random.IntN(9))))
		}

		hasText := fingerprint.Matcher()
		if !hasText(line(text)) || hasText(line(strings.Replace(text, "secret", "secreT", 1))) || hasText(line(text[1:])) {
			t.Fatalf("seed %d: %+v does not tell %q from others", seed, fingerprint, text)
		}
		if strings.Contains(domain.JSON(fingerprint), "secret") {
			t.Fatalf("seed %d: %+v has the text", seed, fingerprint)
		}
	}
}
