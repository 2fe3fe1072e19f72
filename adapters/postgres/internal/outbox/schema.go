package outbox

// Schema creates the tables of the outbox. Times are Unix milliseconds. A missing time is stored as
// Go's zero time, which sorts before all others.
//
// The column seq comes from a sequence. Within a lane it follows the order of acceptance, because
// the lane is locked. Across lanes it is only good for paging, since a lower number can be
// committed later. since_ms is set while an entry is waiting or being sent, and determines the
// order in which lanes are served.
const Schema = `
CREATE TABLE outbox_entry (
  seq               bigint  GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id                text    COLLATE "C" NOT NULL UNIQUE,
  workspace         text    COLLATE "C" NOT NULL,
  session           text    COLLATE "C" NOT NULL,
  version           bigint  NOT NULL DEFAULT 1,
  since_ms          bigint,
  client_message_id text    NOT NULL,
  user_id           text    NOT NULL,
  accepted_ms       bigint  NOT NULL,
  status            text    NOT NULL,
  reason            text    NOT NULL,
  last_error        text    NOT NULL,
  unknown           boolean NOT NULL,
  attempts          bigint  NOT NULL,
  attempt_no        bigint  NOT NULL,
  failed_no         bigint  NOT NULL,
  last_attempt_ms   bigint  NOT NULL,
  verify_attempts   bigint  NOT NULL,
  transient_fails   bigint  NOT NULL,
  next_attempt_ms   bigint  NOT NULL,
  prior_since_ms    bigint  NOT NULL,
  deliverer         text    NOT NULL,
  peer_id           text    NOT NULL,
  parked_from       text    NOT NULL,
  parked_error      text    NOT NULL,
  send_token        text    NOT NULL,
  prompt            bytea   NOT NULL,
  model             bytea
);
CREATE INDEX outbox_entry_lane  ON outbox_entry (workspace, session, seq);
CREATE INDEX outbox_entry_since ON outbox_entry (since_ms, seq) WHERE since_ms IS NOT NULL;
CREATE TABLE outbox_delivered (
  LIKE outbox_entry,
  delivered_ms  bigint  NOT NULL,
  hook_done     boolean NOT NULL,
  hook_owner    text    NOT NULL,
  hook_until_ms bigint  NOT NULL,
  hook_runs     bigint  NOT NULL,
  PRIMARY KEY (id)
);
CREATE INDEX outbox_delivered_hook ON outbox_delivered (delivered_ms, id) WHERE NOT hook_done;
CREATE INDEX outbox_delivered_done ON outbox_delivered (delivered_ms, id) WHERE hook_done;
CREATE TABLE outbox_dedupe (
  workspace         text   COLLATE "C",
  session           text   COLLATE "C",
  client_message_id text   COLLATE "C",
  entry_id          text   COLLATE "C" NOT NULL,
  digest            text   NOT NULL,
  accepted_ms       bigint NOT NULL,
  final             text   NOT NULL,
  PRIMARY KEY (workspace, session, client_message_id)
);
CREATE INDEX outbox_dedupe_entry ON outbox_dedupe (entry_id);
CREATE INDEX outbox_dedupe_final ON outbox_dedupe (accepted_ms) WHERE final <> '';
CREATE TABLE outbox_lease (
  workspace   text   COLLATE "C",
  session     text   COLLATE "C",
  token       text   NOT NULL,
  owner       text   NOT NULL,
  acquired_ms bigint NOT NULL,
  until_ms    bigint NOT NULL,
  length_ms   bigint NOT NULL,
  renewals    bigint NOT NULL,
  entry_id    text   NOT NULL,
  PRIMARY KEY (workspace, session)
) WITH (fillfactor = 50);
CREATE TABLE outbox_hold (
  workspace text   COLLATE "C" PRIMARY KEY,
  reason    text   NOT NULL,
  since_ms  bigint NOT NULL
);
CREATE TABLE outbox_figure (
  name  text   COLLATE "C" PRIMARY KEY,
  value bigint NOT NULL
) WITH (fillfactor = 50);
`
