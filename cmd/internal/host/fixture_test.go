package host_test

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// Of every recorded input of every host the event is found, and
// whether it is a subagent's.
// Rules: HOOK-1.1, HOOK-3.1
func TestRecordedInputsGiveEventAndSubagent(t *testing.T) {
	recorded := map[string]bool{}
	files := os.DirFS("testdata/input")
	err := fs.WalkDir(files, ".", func(file string, d fs.DirEntry, err error) error {
		words := strings.Split(file, "/")
		if err != nil || d.IsDir() || len(words) != 3 {
			return err
		}
		text, err := fs.ReadFile(files, file)
		if err != nil {
			return err
		}
		recorded[words[0]+" "+words[1]] = true
		t.Run(file, func(t *testing.T) { checkInput(t, words[0], words[1], words[2], string(text)) })
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range host.Names() {
		h, _ := host.Find(name)
		for _, event := range h.EventNames() {
			if !recorded[name+" "+event] {
				t.Errorf("there is no input of %s at %s", name, event)
			}
		}
	}
}

func checkInput(t *testing.T, name, event, file, text string) {
	h, ok := host.Find(name)
	if !ok {
		t.Fatal("there is no such host")
	}
	var in host.Input
	if path.Ext(file) == ".env" {
		for line := range strings.Lines(text) {
			if value, ok := strings.CutPrefix(line, h.EventVariable+"="); ok && h.EventVariable != "" {
				in.Event = strings.TrimSpace(value)
			}
		}
	} else {
		in = host.Read(strings.NewReader(text))
	}
	want := host.Input{Event: event, Subagent: strings.HasPrefix(file, "subagent"), Ending: strings.HasPrefix(file, "ending")}
	if name == "copilot" && in.Event == "" {
		want.Event = ""
	}
	var told map[string]any
	if json.Unmarshal([]byte(text), &told) == nil {
		want.Conversation, _ = cmp.Or(told["session_id"], told["sessionId"]).(string)
		want.Source, _ = cmp.Or(told["source"], told["reason"]).(string)
		want.Folder, _ = told["cwd"].(string)
		want.Transcript, _ = told["transcript_path"].(string)
		want.Turn, _ = cmp.Or(told["turn_id"], told["prompt_id"]).(string)
		want.LastAnswer, _ = cmp.Or(told["last_assistant_message"], told["prompt_response"]).(string)
		want.WasContinued, _ = told["stop_hook_active"].(bool)
		want.HasBackgroundAgents = strings.Contains(text, `"type":"subagent"`)
		prompt, prompted := told["prompt"].(string)
		want.Typed = prompted && !strings.HasPrefix(prompt, "<task-notification>")
		if want.Typed {
			want.Prompt = prompt
		}
		want.HoldsMail = strings.Contains(prompt, "Mail from the tundish inbox")
	}
	if !reflect.DeepEqual(in, want) {
		t.Errorf("read %+v, want %+v", in, want)
	}
	known := slices.Contains(h.EventNames(), event)
	for _, subagents := range []bool{false, true} {
		e, why, ok := h.EventFor(in, event, subagents)
		if want := known && !want.Ending && (subagents || !want.Subagent); ok != want {
			t.Errorf("with subagents %v it delivers: %v (%s)", subagents, ok, why)
		}
		if ok && e.Name != event {
			t.Errorf("the event is %q", e.Name)
		}
	}
}
