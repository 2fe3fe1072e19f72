package webhooks

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/netprogram"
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
			Code: domain.Invalid, Text: "the secret for gitlab begins with " + signingSecretPrefix + ", but the rest is not valid base64", Remedy: "copy the whole signing token",
		}
	}
	return key, nil
}

// authenticate returns an error unless the request comes from somebody who has the webhook's secret
// (HOOK-IN-2).
func authenticate(hook netprogram.Webhook, header http.Header, body []byte, now time.Time) error {
	var given, want, signedAt string
	signsTime := false
	switch hook.Sender {
	case "github":
		given, want = header.Get("X-Hub-Signature-256"), "sha256="+hex.EncodeToString(sign([]byte(hook.Secret), "", body))
	case "slack":
		signedAt, signsTime = header.Get("X-Slack-Request-Timestamp"), true
		given, want = header.Get("X-Slack-Signature"), "v0="+hex.EncodeToString(sign([]byte(hook.Secret), "v0:"+signedAt+":", body))
	case "gitlab":
		key, err := signingKey(hook)
		if err != nil {
			return err
		}
		if key == nil {
			given, want = header.Get("X-Gitlab-Token"), hook.Secret
			break
		}
		signedAt, signsTime = header.Get("Webhook-Timestamp"), true
		want = "v1," + base64.StdEncoding.EncodeToString(sign(key, header.Get("Webhook-Id")+"."+signedAt+".", body))
		for given = range strings.FieldsSeq(header.Get("Webhook-Signature")) { // there are several while a secret is being rotated
			if equalInConstantTime(given, want) {
				break
			}
		}
	default:
		scheme, token, _ := strings.Cut(header.Get("Authorization"), " ")
		given, want = strings.ToLower(scheme)+" "+token, "bearer "+hook.Secret
	}
	if !equalInConstantTime(given, want) {
		return &refusal{http.StatusUnauthorized, "the signature or the token does not match the secret for " + hook.Sender}
	}
	at, err := strconv.ParseInt(signedAt, 10, 64)
	if signsTime && (err != nil || now.Sub(time.Unix(at, 0)).Abs() > maxClockSkew) {
		return &refusal{http.StatusUnauthorized, "the event was not signed in the last five minutes; is the clock right?"}
	}
	return nil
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
