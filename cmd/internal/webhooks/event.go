package webhooks

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/lib/jsonsplit"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/domain"
)

// messageOf converts an event into a message to publish. form says that body is a URL-encoded form.
// If the event is Slack's verification of the URL, there is nothing to publish, and messageOf
// returns the challenge to send back.
func messageOf(hook netprogram.Webhook, header http.Header, body []byte, form bool) (message app.Message, challenge string, err error) {
	message = app.Message{Queue: hook.Queue, Payload: body}
	if form {
		if message.Payload, err = formJSON(hook.Sender, body); err != nil {
			return message, "", err
		}
	}

	var key string
	switch hook.Sender {
	case "github": // GitHub signs only the body, so its delivery id could be forged in a replay
		key = fieldsOf(message.Payload).Object("repository").Text("full_name")
		message.Dedupe = digestOf(body)
	case "gitlab":
		key = fieldsOf(message.Payload).Object("project").Text("path_with_namespace")
		message.Dedupe = idOrDigest(cmp.Or(header.Get("Webhook-Id"), header.Get("Idempotency-Key")), body)
	case "slack":
		event := fieldsOf(message.Payload)
		if event.Text("type") == "url_verification" {
			return message, event.Text("challenge"), nil
		}
		key = event.Object("event").Text("channel")
		message.Dedupe = idOrDigest(event.Text("event_id"), body)
	default:
		message.Dedupe = header.Get("Idempotency-Key")
	}

	if key != "" {
		key = hook.Sender + ":" + key
		message.Key = &key
	}
	return message, "", nil
}

// fieldsOf returns the fields of an event, or nil if it is not an object. The publish reports invalid JSON.
func fieldsOf(payload []byte) jsonsplit.Object {
	fields, _, _ := jsonsplit.Members(domain.TrimBOM(payload))
	return fields
}

// idOrDigest returns the sender's id for an event, or the digest of its body if there is no id.
func idOrDigest(id string, body []byte) string {
	if id != "" {
		return id
	}
	return digestOf(body)
}

func digestOf(body []byte) string {
	sum := sha256.Sum256(body)
	return "sha256:" + hex.EncodeToString(sum[:])
}

// formJSON converts a form to JSON. That is the value of its field "payload" or, for a Slack
// command, an object with all its fields.
func formJSON(sender string, body []byte) ([]byte, error) {
	form, err := url.ParseQuery(string(body))
	if err != nil {
		return nil, &refusal{http.StatusBadRequest, "the form cannot be read"}
	}
	if payload := form.Get("payload"); payload != "" {
		return []byte(payload), nil
	}
	if sender != "slack" {
		return nil, &refusal{http.StatusUnsupportedMediaType, "the form has no field payload; for JSON, set the content type to application/json"}
	}
	fields := make(map[string]string, len(form))
	for name := range form {
		fields[name] = form.Get(name)
	}
	return json.Marshal(fields)
}
