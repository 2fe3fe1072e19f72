package webhooks

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/domain"
)

// eventFields holds the fields of an event that determine its key and its dedupe id. Each sender
// uses different ones.
type eventFields struct {
	Repository struct { // GitHub
		FullName string `json:"full_name"`
	}
	Project struct { // GitLab
		Path string `json:"path_with_namespace"`
	}
	Event struct { // Slack
		Channel string
	}
	Type      string
	Challenge string
	EventID   string `json:"event_id"`
}

// messageOf converts an event into a message to publish. form says that body is a URL-encoded form.
// If the event is Slack's verification of the URL, there is nothing to publish, and messageOf
// returns the challenge to send back.
func messageOf(hook netprogram.Webhook, header http.Header, body []byte, form bool) (message app.Message, challenge string, err error) {
	message = app.Message{Queue: hook.Queue, Payload: body}
	sum := sha256.Sum256(body)
	hash := "sha256:" + hex.EncodeToString(sum[:])
	if form {
		if message.Payload, err = formJSON(hook.Sender, body); err != nil {
			return message, "", err
		}
	}

	var event eventFields
	_ = json.Unmarshal(domain.TrimBOM(message.Payload), &event) // only a best effort; the publish validates the JSON

	var key string
	switch hook.Sender {
	case "github": // GitHub signs only the body, so its delivery id could be forged in a replay
		key, message.Dedupe = event.Repository.FullName, hash
	case "gitlab":
		key, message.Dedupe = event.Project.Path, cmp.Or(header.Get("Webhook-Id"), header.Get("Idempotency-Key"), hash)
	case "slack":
		if event.Type == "url_verification" {
			return message, event.Challenge, nil
		}
		key, message.Dedupe = event.Event.Channel, cmp.Or(event.EventID, hash)
	default:
		message.Dedupe = header.Get("Idempotency-Key")
	}

	if key != "" {
		key = hook.Sender + ":" + key
		message.Key = &key
	}
	return message, "", nil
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
