package host

import (
	"math"
	"testing"
)

// Rules: SES-12.3, SES-12.5
func TestTheNoteCallsNoNewerMessageInherited(t *testing.T) {
	const huge = math.MaxInt64
	for subject, messages := range map[string][]Inherited{
		" Messages up to #5 were":                        {{4, false}, {5, false}},
		" Message #9 was":                                {{9, true}},
		" Messages #5, #9 were":                          {{5, false}, {9, true}},
		" Some messages up to #9223372036854775807 were": {{huge, true}, {huge - 1, true}},
	} {
		got := WithInheritedNote("Mail.\n", messages)
		if got != "Mail."+subject+inheritedEnd || len(got)-len("Mail.\n") > InheritedNoteBytes {
			t.Errorf("%v gives %q", messages, got)
		}
	}
	if got := WithInheritedNote("Mail.\n", nil); got != "Mail.\n" {
		t.Errorf("without messages, the line is %q", got)
	}
}
