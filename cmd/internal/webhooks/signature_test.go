package webhooks

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/netprogram"
)

// signed is a request of a sender, with what the sender signs or sends as a token.
type signed struct {
	sender, secret string
	at             int64 // when it was signed, or 0
	body           string
	header         map[string]string
}

// documented are the examples by which GitHub, Slack and Standard Webhooks, which GitLab
// follows, explain their signatures, and a token of the two senders that sign nothing.
func documented() []signed {
	return []signed{
		{"github", "It's a Secret to Everybody", 0, "Hello, World!", map[string]string{
			"X-Hub-Signature-256": "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17",
		}},
		{"gitlab", "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", 1614265330, `{"test": 2432232314}`, map[string]string{
			"webhook-id": "msg_p5jXN8AQM9LWM0D4loKWxJek", "webhook-timestamp": "1614265330",
			"webhook-signature": "v1,AAAA v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
		}},
		{
			"slack", "8f742231b10e8888abcd99yyyzzz85a5", 1531420618,
			"token=xyzz0WbapA4vBCDEFasx0q6G&team_id=T1DC2JH3J&team_domain=testteamnow&channel_id=G8PSS9T3V&channel_name=foobar" +
				"&user_id=U2CERLKJA&user_name=roadrunner&command=%2Fwebhook-collect&text=&response_url=https%3A%2F%2Fhooks.slack.com" +
				"%2Fcommands%2FT1DC2JH3J%2F397700885554%2F96rGlfmibIGlgcZRskXaIFfN&trigger_id=398738663015.47445629121.803a0bc887a14d10d2c447fce8b6703c",
			map[string]string{
				"X-Slack-Request-Timestamp": "1531420618",
				"X-Slack-Signature":         "v0=a2114d57b48eac39b9ad189dd8316235a7b4a8d21a10bd27519666489c69b503",
			},
		},
		{"gitlab", "a token", 0, "", map[string]string{"X-Gitlab-Token": "a token"}},
		{"json", "a token", 0, "", map[string]string{"Authorization": "Bearer a token"}},
	}
}

func (s signed) check(body []byte, now time.Time) error {
	header := http.Header{}
	for name, value := range s.header {
		header.Set(name, value)
	}
	return authenticate(netprogram.Webhook{Sender: s.sender, Secret: s.secret}, header, body, now)
}

// Rules: HOOK-IN-2.1, HOOK-IN-2.2
func TestOnlyCorrectSignaturesAreAccepted(t *testing.T) {
	for _, s := range documented() {
		now := time.Unix(s.at, 0)
		if err := s.check([]byte(s.body), now.Add(maxClockSkew)); err != nil {
			t.Errorf("%s: the documented example gives %v", s.sender, err)
		}
		for i := range len(s.body) {
			changed := []byte(s.body)
			changed[i] ^= 1
			if s.check(changed, now) == nil {
				t.Errorf("%s: byte %d of the body may change", s.sender, i)
			}
		}
		for _, away := range []time.Duration{maxClockSkew + time.Second, -maxClockSkew - time.Second} {
			if late := s.check([]byte(s.body), now.Add(away)) != nil; late != (s.at != 0) {
				t.Errorf("%s: %s away from the time of the signature: refused is %v", s.sender, away, late)
			}
		}
		for name, value := range s.header {
			for _, other := range []string{"", value[:len(value)-1], value + "0", value[:len(value)-1] + "~"} {
				s.header[name] = other
				if s.check([]byte(s.body), now) == nil {
					t.Errorf("%s: %s may be %q", s.sender, name, other)
				}
			}
			s.header[name] = value
		}
		other := s
		if other.secret += "BBBB"; other.check([]byte(s.body), now) == nil {
			t.Errorf("%s: the secret may be another one", s.sender)
		}
	}
	if key, err := signingKey(netprogram.Webhook{Sender: "gitlab", Secret: "whsec_?"}); err == nil || !slices.Equal(key, nil) {
		t.Errorf("a broken signing token gives %q", key)
	}
}
