// Package deliveropencode sends entries to the sessions of an opencode server, and verifies whether they arrived
// (OUT-15). Start reading at [Deliverer.Deliver]. The comments describe opencode 1.19.5 and 2.2.5, the versions tested
// in internal/test/opencodetest.
//
// A send to version 1 posts the text to /session/S/prompt_async. The server responds with 204 before it has stored
// anything, and loses the prompt if it dies at that point. The deliverer therefore polls until the message is stored
// together with its part, the row that holds the text. The server writes these two one after the other. If it is killed
// in between, the message is left without text, and no model ever sees it.
//
// A send to version 2 posts to /api/session/S/prompt. The server stores the prompt before it responds, and ignores an
// id that it already has. With this version, every send of an entry uses the same id (not its PeerID), so a resend
// cannot create a duplicate.
//
// An entry's session is the id of a session on the server. The server runs the prompt in that session's directory. An
// entry's model, if it has one, is an object with providerID and modelID, or the string "PROVIDER/MODEL".
//
// # Turns
//
// A prompt for a busy session joins the running turn. With [outbox.OrderTurns], the worker first asks whether the
// session is listed as busy, or has a new prompt whose turn is about to begin (OUT-23).
//
// # Message ids in version 1
//
// The client chooses the id of the message, so that it can fetch the message later. The id is stored before the send,
// and stays the same as long as the attempt number does. With two ids, a send with an unknown outcome could become two
// prompts. The part's id is derived from the message id; without a part id, the server would add the text a second
// time. As a result, a repeated send writes the same two rows, and the model does not reply again. A route may
// therefore be declared idempotent.
//
// Ids begin with the time, as the server's own ids do, because older servers sort the conversation by id. Those servers
// never replied to a message whose id was below those in the session, and they looped after one whose id was ahead of
// their own clock. For that reason, the ids that a process generates always increase, even within a millisecond. If the
// clock goes back by up to a minute, they continue from the last id until the clock has caught up. After a larger step,
// or one that happened while no worker was running, they follow the clock, because ids from the future would do more
// harm. A message whose id is too low is still stored and shown. Version 1.18.33 also replied to it, and older servers
// reply to it together with the next prompt.
package deliveropencode
