// Package deliveropencode sends entries to the sessions of an opencode server, and
// verifies whether they have arrived (OUT-15). The comments describe versions 1.19.5
// and 2.2.5, which internal/test/opencodetest tests.
//
// A send to version 1 posts the text to /session/S/prompt_async. The server answers
// 204 before it has stored anything, and forgets the prompt if it dies then. So the
// deliverer asks for the message until it is stored together with the part that has the
// text. The server writes these two one after the other. If it is killed in between,
// the message stays without text, and no model ever sees it.
//
// A send to version 2 posts to /api/session/S/prompt. The server stores the prompt before
// it answers, and ignores an id that it already has. Every send of an entry has the same
// id there, which is not its PeerID, so no resend can add a copy.
//
// The session of an entry is the id of a session at the server, which uses that
// session's directory. The model of an entry, if it has one, is an object with
// providerID and modelID, or a string with a slash between them.
//
// # Message ids of version 1
//
// The client chooses the id of the message, so that it can ask for it later. The id is
// stored before the send, and stays the same while the number of the send does. With
// two ids, a send with an unknown outcome could become two prompts. The id of the part
// is made from that of the message. So a repeated send writes the same two rows, and
// the server does not answer it again. Without an id for the part, the text would be
// added a second time. A route may therefore be declared idempotent.
//
// Ids begin with the time, as the server's own ids do. Older servers sort the
// conversation by them. They never answered a message with an id below those in the
// session, and looped after one with an id above their own clock. So the ids of a
// process always rise, also within a millisecond. If the clock goes back by up to a
// minute, they continue from the last one until the clock has caught up. After a larger
// change, or one while no worker was running, they follow the clock, because ids from
// the future would do more harm. A message with too low an id is still stored and
// shown. Version 1.18.33 answered it too, and an older server answers it with the next
// prompt.
package deliveropencode
