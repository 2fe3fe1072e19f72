package inbox_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

func ringOf(t *testing.T, asker, reader string, all []inbox.Question) []inbox.Question {
	t.Helper()
	ring, err := inbox.Ring(asker, reader, map[string]string{"A": "a", "B": "b", "C": "c"}, func(to string) ([]inbox.Question, error) {
		return slices.DeleteFunc(slices.Clone(all), func(q inbox.Question) bool { return q.To != to }), nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return ring
}

// a asks b. A pair of letters is an open question. A capital is a role that only one agent reads.
// Rules: SES-13.1
func TestRingOfQuestionsIsFound(t *testing.T) {
	for open, want := range map[string]string{
		"": "", "ab": "", "ba": "ba", "ca": "", "bc ca": "bc ca", "bc ca ba": "ba", "cd dc ca": "", "bc cd da aa": "bc cd da",
		"bA": "bA", "bC cA": "bC cA", "bD da": "",
	} {
		var all []inbox.Question
		for pair := range strings.FieldsSeq(open) {
			all = append(all, inbox.Question{From: pair[:1], To: pair[1:]})
		}
		var got []string
		for _, q := range ringOf(t, "a", "b", all) {
			got = append(got, q.From+q.To)
		}
		if !slices.Equal(ringOf(t, "a", "B", all), ringOf(t, "a", "b", all)) {
			t.Errorf("with %q, a question to the role of b has another ring", open)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("with %q the ring is %q, want %q", open, got, want)
		}
	}
}

// There is a ring exactly if the reader waits for the asker, through any number of others.
// Rules: SES-13.1
func TestRingIsReachability(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 13))
		all := make([]inbox.Question, random.IntN(12))
		for i := range all {
			all[i] = inbox.Question{From: strconv.Itoa(random.IntN(6)), To: strconv.Itoa(random.IntN(6))}
		}
		awaited := map[string]bool{"1": true}
		for range all {
			for _, q := range all {
				awaited[q.To] = awaited[q.To] || awaited[q.From]
			}
		}
		if ring := ringOf(t, "0", "1", all); (ring != nil) != awaited["0"] {
			t.Fatalf("seed %d: %v gives the ring %v", seed, all, ring)
		}
	}
}
