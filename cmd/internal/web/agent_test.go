package web

import "testing"

// A host kills a command that waits too long, and the agent asks again.
// Rules: WEB-9.2
func TestFieldMayTakeOnlyTheQuestionThatStillBlocks(t *testing.T) {
	r := newRig(t)
	killed := r.page.Sessions.LockQuestion(1)
	r.question("fixer", "ann", "May I drop it?")
	killed(false)
	defer r.page.Sessions.LockQuestion(2)(true)
	r.question("fixer", "ann", "May I rename it instead?")
	inOrder(t, r.get("/"), "May I rename it instead?", "May I drop it?")
	inOrder(t, r.get("/agent?name=fixer"), `data-question="2"`)
}
