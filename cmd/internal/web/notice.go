package web

import (
	"fmt"
	"net/http"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// setNotice sets the notice that tells the user the result of the last action, which the URL
// parameter "done" names. After messages were marked as done, the notice has an Undo button. Such a
// notice stays on the page, as do the warnings that a recipient's session is closed or that an item is
// dead or has expired. All other notices disappear by themselves (WEB-3).
func (s *server) setNotice(r *http.Request, p *page) {
	action := r.FormValue("done")
	p.Notice = map[string]string{
		"send": "Your message was sent.", "reply": "Your answer was sent.", "ack": "Done: it is acked.", "undo": "Open again.",
		"closed": "Sent, but that session is closed. The next one of its name gets your message.",
		"nack":   "Given back. Somebody else can have it now.", "unpark": "The next pull delivers it again.", "retry": "The worker sends it again.",
		"expired": "It has expired, so no pull delivers it. To run it, publish it again.",
		"dead":    "Given back. That was its last attempt, so it is a dead letter now.",
		"dismiss": "The prompt was deleted.", "park": "The workspace is paused.", "resume": "The workspace is not paused any more.",
		"aside": "Set aside until it changes.", "relist": "It is listed again.", "cancel": "The job was cancelled.",
		"pause": "Paused. Running jobs finish, and the others wait.", "unpause": "Resumed. Workers get its jobs again.",
	}[action]

	items := form{Values: r.Form}.items()
	if action != "ack" || len(items) == 0 {
		p.NoticeFades = action != "closed" && action != "dead" && action != "expired"
		return
	}

	p.Undo = new(p.Button("undo", "Undo"))
	for _, id := range items {
		p.Undo.Fields = append(p.Undo.Fields, "item", toString(id))
	}

	switch l, _ := s.readMessage(r.Context(), items[0]); { // after an error, the notice has only the id
	case len(items) > 1:
		p.Notice = fmt.Sprintf("Done with %d messages.", len(items))
	case l.ID == 0:
		p.Notice = fmt.Sprintf("Done with #%d.", items[0])
	default:
		p.Notice = fmt.Sprintf("Done with #%d from %s: “%s”", l.ID, l.From, humanize.OneLine(service.Gist(l.Text), 60))
		if l.Until > s.Now().Unix() {
			p.Notice += " Its sender goes on with no answer."
		}
	}
}
