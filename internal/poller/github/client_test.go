package github

import "testing"

// Rules: WATCH-3.1
func TestEachHostHasItsAPIAddress(t *testing.T) {
	for host, want := range map[string]string{
		"github.com": "https://api.github.com/", "acme.ghe.com": "https://api.acme.ghe.com/", "git.example.com": "https://git.example.com/api/v3/",
	} {
		c, err := New(host, "", Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.api; got != want {
			t.Errorf("%s has the API %s, want %s", host, got, want)
		}
	}
}
