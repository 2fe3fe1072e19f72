package inbox

import (
	"encoding/base64"
	"encoding/json"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
)

// Until schema 5, a state was a row of the table counter. The row's name was "state:" and three tab-separated fields:
// the state's name, its version, and its data in base64. The row's value was the expiry time. Two kinds of
// state now have a place of their own:
//
//	failure/paused/SUBSCRIPTION    a pause
//	failure/SUBSCRIPTION ITEM      the last error of a job, as JSON
//
// This file is the only reader of those rows. It uses none of the package's other statements, because those
// follow the latest schema.

// damagedError takes the place of a job's error that cannot be decoded.
const damagedError = "the stored error was damaged"

// oldState is a row of the table counter that holds a state.
type oldState struct {
	name      string
	version   int64
	expiresMS int64
	data      []byte
}

// UpgradeStates moves the states, pauses and failures from the table counter to the tables of schema 6. A damaged
// row does not stop it (STO-6.11).
func UpgradeStates(t Tx) error {
	for {
		var rows []struct {
			Name  string
			Value int64
		}
		// The batches limit the memory that a million rows need. A semicolon sorts just after a colon.
		if err := t.Select(&rows, "SELECT name, value FROM counter WHERE name >= 'state:' AND name < 'state;' ORDER BY name LIMIT 256"); err != nil {
			return err
		}
		if len(rows) == 0 {
			return nil
		}

		for _, row := range rows {
			if err := decodeOldState(row.Name, row.Value).store(t); err != nil {
				return err
			}
		}
		if _, err := t.Exec("DELETE FROM counter WHERE name >= 'state:' AND name <= +?", rows[len(rows)-1].Name); err != nil {
			return err
		}
	}
}

// decodeOldState decodes a row. If its version is damaged, the state gets version 1. If its data is damaged, the
// state keeps the raw bytes.
func decodeOldState(row string, expiresMS int64) oldState {
	name, rest, _ := strings.Cut(strings.TrimPrefix(row, "state:"), "\t")
	number, encoded, hasData := strings.Cut(rest, "\t")

	version, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		version = 1
	}
	data, dataErr := base64.StdEncoding.DecodeString(encoded)
	switch {
	case !hasData && err != nil: // the tab is lost, so the version runs into the data
		data = []byte(rest)
	case dataErr != nil:
		data = []byte(encoded)
	}
	return oldState{name: name, version: version, expiresMS: expiresMS, data: data}
}

// store writes the state as a pause, a failure or a state.
func (s oldState) store(t Tx) error {
	if subscription, isPause := strings.CutPrefix(s.name, "failure/paused/"); isPause {
		_, err := t.Exec("UPDATE subscription SET paused = 1 WHERE name = ?", subscription)
		return err
	}
	if subscription, item, isFailure := parseFailureName(s.name); isFailure {
		return s.storeAsFailure(t, subscription, item)
	}

	// Only damage can give two rows the same name. Earlier releases read the first.
	_, err := t.Exec(`
INSERT INTO tundish_state (name, version, expires_ms, data) VALUES (?, ?, ?, COALESCE(?, x'')) ON CONFLICT DO NOTHING`,
		s.name, s.version, s.expiresMS, s.data)
	return err
}

// parseFailureName returns the job that a state's name refers to, if it is the name of a failure. Other states
// with that prefix have a second slash, which no subscription's name has.
func parseFailureName(name string) (subscription string, item int64, ok bool) {
	job, hasPrefix := strings.CutPrefix(name, "failure/")
	subscription, number, _ := strings.Cut(job, " ")
	item, err := strconv.ParseInt(number, 10, 64)
	return subscription, item, hasPrefix && err == nil && !strings.Contains(subscription, "/")
}

// storeAsFailure writes the failure of a job that still has its lease. Releases before 0.8.0 left a failure
// behind when they removed a lease, and nothing has shown those since.
func (s oldState) storeAsFailure(t Tx, subscription string, item int64) error {
	var subscriptionID int64
	hasLease, err := t.Get(&subscriptionID, `
SELECT subscription_id FROM lease WHERE subscription_id = (SELECT id FROM subscription WHERE name = ?) AND item_id = +?`, subscription, item)
	if err != nil || !hasLease {
		return err
	}

	var failure struct {
		Attempt int64  `json:"attempt"`
		At      int64  `json:"at"` // Unix seconds
		Error   string `json:"error"`
	}
	if json.Unmarshal(s.data, &failure) != nil {
		failure.Error = damagedError
	}

	if err := t.Create(schema.Failures); err != nil {
		return err
	}
	_, err = t.Exec(`
INSERT INTO tundish_failure (item_id, subscription_id, number, round, attempt, at_ms, kind, owner, error)
VALUES (?, ?, 1, 1, ?, ?, 'error', '', ?) ON CONFLICT DO NOTHING`, item, subscriptionID, failure.Attempt, toMS(failure.At), failure.Error)
	return err
}
