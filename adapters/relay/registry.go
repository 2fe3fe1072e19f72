package relay

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"fmt"

	"github.com/tundish-go/tundish/adapters/relay/internal/adoption"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// The registry is a second table in the application's database. It says which inbox has which name.
const createRegistrySQL = `CREATE TABLE IF NOT EXISTS tundish_relay_inboxes (
  name TEXT PRIMARY KEY NOT NULL,
  id TEXT NOT NULL,
  first_path TEXT NOT NULL,
  created_at INTEGER NOT NULL,
  database_id TEXT NOT NULL,
  first_traces TEXT NOT NULL,
  signs_of_life INTEGER NOT NULL
) WITHOUT ROWID`

// member is a row of the registry.
type member struct {
	name string
	adoption.Identity
	databaseID  string            // the identity under which the inbox knows this database; empty if it has no row yet
	firstTraces map[string]string // the Trace of each other backlog when the row was added, by name
	signsOfLife int64
}

// survey is a reading of both tables.
type survey struct {
	members  map[string]member // by name
	backlogs []adoption.Backlog
}

// survey reads both tables, with a few lookups for each inbox.
func (t table) survey(ctx context.Context) (s survey, err error) {
	if s.members, err = t.members(ctx); err != nil {
		return s, err
	}

	for after := ""; ; {
		ends, err := t.nextBacklog(ctx, after)
		if err != nil || ends.name == "" {
			return s, err
		}

		owner, isRegistered := s.members[ends.name]
		if !isRegistered {
			owner.FirstPath = ends.name
		}
		s.backlogs = append(s.backlogs, adoption.Backlog{
			Name: ends.name, Owner: owner.Identity, OldestAt: inbox.TimeOfRowToken(ends.oldest), NewestAt: inbox.TimeOfRowToken(ends.newest),
			Trace: fmt.Sprint(ends.oldest, " ", ends.newest, " ", owner.signsOfLife),
		})
		after = ends.name
	}
}

// backlogEnds has the tokens of the first and the last row that wait for the inbox with a name.
type backlogEnds struct{ name, oldest, newest string }

// nextBacklog returns the backlog with the first name above after, or the zero value.
func (t table) nextBacklog(ctx context.Context, after string) (backlogEnds, error) {
	const query = `SELECT name,
  (SELECT token FROM tundish_relay WHERE inbox = name AND error IS NULL ORDER BY id LIMIT 1),
  (SELECT token FROM tundish_relay WHERE inbox = name AND error IS NULL ORDER BY id DESC LIMIT 1)
FROM (SELECT min(inbox) AS name FROM tundish_relay WHERE inbox > ? AND error IS NULL) WHERE name IS NOT NULL`
	return first(collect(ctx, t.db, func(rows *sql.Rows) (e backlogEnds, _ error) {
		err := rows.Scan(&e.name, &e.oldest, &e.newest)
		return e, err
	}, query, after))
}

// members returns none if the registry is missing, because nobody could create it, or the application's
// migrations have dropped it.
func (t table) members(ctx context.Context) (map[string]member, error) {
	exists, err := t.finds(ctx, `SELECT 1 FROM sqlite_master WHERE name = 'tundish_relay_inboxes'`)
	if err != nil || !exists {
		return nil, err
	}
	all, err := collect(ctx, t.db, func(rows *sql.Rows) (m member, _ error) {
		var traces []byte
		err := rows.Scan(&m.name, &m.ID, &m.FirstPath, &m.CreatedAt, &m.databaseID, &traces, &m.signsOfLife)
		if err != nil {
			return m, err
		}
		_ = json.Unmarshal(traces, &m.firstTraces) // without them, the inbox adopts nothing
		return m, nil
	}, `SELECT name, id, first_path, created_at, database_id, first_traces, signs_of_life FROM tundish_relay_inboxes`)
	if err != nil {
		return nil, err
	}

	byName := make(map[string]member, len(all))
	for _, m := range all {
		byName[m.name] = m
	}
	return byName, nil
}

// addMember adds a row, unless its name is taken.
func (t table) addMember(ctx context.Context, name string, self adoption.Identity, found []adoption.Backlog) error {
	traces := map[string]string{}
	for _, backlog := range found {
		traces[backlog.Name] = backlog.Trace
	}
	_, err := t.exec(ctx, "update", `
INSERT OR IGNORE INTO tundish_relay_inboxes (name, id, first_path, created_at, database_id, first_traces, signs_of_life) VALUES (?, ?, ?, ?, ?, ?, 1)`,
		name, self.ID, self.FirstPath, self.CreatedAt, rand.Text(), domain.JSON(traces))
	return err
}

func (t table) giveSignOfLife(ctx context.Context, name string) error {
	_, err := t.exec(ctx, "update", `UPDATE tundish_relay_inboxes SET signs_of_life = signs_of_life + 1 WHERE name = ?`, name)
	return err
}

// register gives the inbox its row in the registry, and creates the indexes. It writes nothing if an
// earlier call of any process has done that.
func (r *Relay) register(ctx context.Context) error {
	if r.self.Load().databaseID != "" {
		return nil
	}
	if _, err := r.table.exec(ctx, "create", createRegistrySQL); err != nil {
		return err
	}

	for self := r.self.Load(); self.databaseID == ""; self = r.self.Load() {
		s, err := r.table.survey(ctx)
		if err != nil {
			return err
		}
		if r.isTemporary { // it neither adopts nor warns, so it needs no traces
			s.backlogs = nil
		}

		switch holder, isTaken := s.members[self.name]; {
		case !isTaken:
			err = r.table.addMember(ctx, self.name, self.Identity, s.backlogs)
		case holder.ID != self.ID && self.name != uniqueName(self.Identity):
			err = r.giveUpName(ctx, self)
		default:
			err = r.completeRegistration(ctx, self, holder)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// completeRegistration makes the inbox's row in the registry a part of its standing, unless that has changed.
func (r *Relay) completeRegistration(ctx context.Context, self *standing, own member) error {
	isFirst, err := r.isFirstDatabase(ctx, own.databaseID)
	if err == nil {
		err = r.table.createIndexes(ctx)
	}
	if err == nil {
		own.Identity = self.Identity
		r.self.CompareAndSwap(self, &standing{member: own, isInFirstDatabase: isFirst, formerNames: self.formerNames})
	}
	return err
}

// giveUpName renames an inbox whose name belongs to another.
func (r *Relay) giveUpName(ctx context.Context, self *standing) error {
	if err := r.takeUniqueName(ctx, self.Identity); err != nil {
		return err
	}
	renamed := *self
	renamed.name = uniqueName(self.Identity)
	if r.self.CompareAndSwap(self, &renamed) {
		r.log().WarnContext(ctx, "tundish: another inbox has this one's name in Options.AppDB, so this one takes a new name",
			"old", self.name, "new", renamed.name)
	}
	return nil
}
