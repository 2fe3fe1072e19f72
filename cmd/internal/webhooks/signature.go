package webhooks

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/domain"
)

// maxClockSkew is how far a signed timestamp may be from our own clock.
const maxClockSkew = 5 * time.Minute

// signingSecretPrefix begins a Standard Webhooks secret, which GitLab calls a signing token.
const signingSecretPrefix = "whsec_"

// signingKey decodes the key in a Standard Webhooks secret. It returns nil for any other kind of
// secret.
func signingKey(hook netprogram.Webhook) ([]byte, error) {
	text, signs := strings.CutPrefix(hook.Secret, signingSecretPrefix)
	if !signs || hook.Sender != "gitlab" {
		return nil, nil
	}
	key, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(key) == 0 {
		return nil, &domain.Error{
			Code:   domain.Invalid,
			Text:   "the secret for gitlab begins with " + signingSecretPrefix + ", but the rest is not valid base64",
			Remedy: "copy the whole signing token",
		}
	}
	return key, nil
}

// authenticate returns an error unless the request comes from somebody who has the webhook's secret
// (HOOK-IN-2).
func authenticate(hook netprogram.Webhook, header http.Header, body []byte, now time.Time) error {
	proof, err := proofOf(hook, header, body)
	if err != nil {
		return err
	}
	matches := func(given string) bool { return equalInConstantTime(given, proof.want) }
	if !slices.ContainsFunc(proof.given, matches) {
		return &refusal{http.StatusUnauthorized, "the signature or the token does not match the secret for " + hook.Sender}
	}
	if !proof.signsTime {
		return nil
	}

	signedAt, err := strconv.ParseInt(proof.signedAt, 10, 64)
	if err != nil || now.Sub(time.Unix(signedAt, 0)).Abs() > maxClockSkew {
		return &refusal{http.StatusUnauthorized, "the event was not signed in the last five minutes; is the clock right?"}
	}
	return nil
}

// proof is what a request offers to show that its sender has the secret.
type proof struct {
	given     []string // signatures or tokens; several while a secret is being rotated
	want      string   // what one of them must be
	signsTime bool     // the signature covers signedAt
	signedAt  string   // Unix seconds, as the header has them
}

// proofOf reads the proof from a request, in the scheme of the webhook's sender.
func proofOf(hook netprogram.Webhook, header http.Header, body []byte) (proof, error) {
	var p proof
	switch hook.Sender {
	case "github":
		p.given = []string{header.Get("X-Hub-Signature-256")}
		p.want = "sha256=" + hex.EncodeToString(sign([]byte(hook.Secret), "", body))
	case "slack":
		p.signsTime, p.signedAt = true, header.Get("X-Slack-Request-Timestamp")
		p.given = []string{header.Get("X-Slack-Signature")}
		p.want = "v0=" + hex.EncodeToString(sign([]byte(hook.Secret), "v0:"+p.signedAt+":", body))
	case "gitlab":
		key, err := signingKey(hook)
		if err != nil {
			return p, err
		}
		if key == nil { // a plain token
			return proof{given: []string{header.Get("X-Gitlab-Token")}, want: hook.Secret}, nil
		}

		p.signsTime, p.signedAt = true, header.Get("Webhook-Timestamp")
		p.given = strings.Fields(header.Get("Webhook-Signature"))
		p.want = "v1," + base64.StdEncoding.EncodeToString(sign(key, header.Get("Webhook-Id")+"."+p.signedAt+".", body))
	default:
		scheme, token, _ := strings.Cut(header.Get("Authorization"), " ")
		p.given = []string{strings.ToLower(scheme) + " " + token}
		p.want = "bearer " + hook.Secret
	}
	return p, nil
}

// sign returns the HMAC-SHA256 of prefix followed by body.
func sign(key []byte, prefix string, body []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(prefix))
	mac.Write(body)
	return mac.Sum(nil)
}

// equalInConstantTime compares two strings. It hashes them first, so that the time it takes does
// not even reveal their lengths.
func equalInConstantTime(a, b string) bool {
	x, y := sha256.Sum256([]byte(a)), sha256.Sum256([]byte(b))
	return subtle.ConstantTimeCompare(x[:], y[:]) == 1
}
