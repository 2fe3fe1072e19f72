// Package deliveropencode sends entries to sessions on an opencode server, and verifies whether they arrived (OUT-15).
// Start with [Deliverer.Deliver]. The comments describe opencode 1.19.5 and 2.2.5, the versions tested in
// internal/test/opencodetest.
//
// With version 1, the deliverer posts the text to /session/S/prompt_async. The server responds with 204 before it has
// stored anything, and loses the prompt if it dies at that point. The deliverer therefore polls until the message is
// stored together with its part, the row that holds the text. The server writes the message and the part in two
// separate steps. If it is killed in between, the message is left without text, and no model ever sees it.
//
// With version 2, the deliverer posts to /api/session/S/prompt. The server stores the prompt before it responds, and
// ignores an id that it already has. Every send of an entry to this version uses the same id (not its PeerID), so a
// resend cannot create a duplicate.
//
// An entry's session is the id of a session on the server. The server runs the prompt in that session's directory. An
// entry's model, if it has one, is an object with providerID and modelID, or the string "PROVIDER/MODEL".
//
// # Turns
//
// A prompt that is sent to a busy session joins the running turn. With [outbox.OrderTurns], the worker first checks
// whether the session is listed as busy, or has a new prompt whose turn is about to begin (OUT-23).
//
// # Message ids in version 1
//
// The client chooses the id of the message, so that it can fetch the message later. The id is stored before the send,
// and stays the same as long as the attempt number does. If the id changed, repeating a send with an unknown outcome
// could create a second prompt. The part's id is derived from the message id; without a part id, the server would add
// the text a second time. As a result, a repeated send writes the same two rows, and the model does not reply again. A
// route may therefore be declared idempotent.
//
// Ids begin with a timestamp, as the server's own ids do, because older servers sort the conversation by id. Those
// servers never replied to a message whose id was lower than the existing ids in the session, and they went into a loop
// after a message whose id was ahead of their own clock. For that reason, the ids that a process generates always
// increase, even within a millisecond.
//
// If the clock is set back by up to a minute, ids continue from the last one until the clock catches up. After a larger
// jump, or one that happened while no worker was running, ids follow the clock, because ids from the future would do
// more harm. A message whose id is too low is still stored and shown. Version 1.18.33 also replied to such a message,
// whereas older servers reply to it together with the next prompt.
package deliveropencode
