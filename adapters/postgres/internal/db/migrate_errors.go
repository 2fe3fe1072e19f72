package db

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/adapters/postgres/internal/schema"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/ports/storage"
)

// These SQLSTATE codes come from our own SQL.
const (
	codeOtherSchema = "TU002" // tundish_open has refused this program
	codeIncomplete  = "TU004" // see requireFirstKey
	codeNotNow      = "TU005" // a migration has refused to run; the error's hint has the remedy
)

// PrepareRemedy is the advice for a schema that lacks something which only its owner can add.
func (db *DB) PrepareRemedy() string {
	return "the schema's owner must run: " + address.PrepareCommand(db.location.label)
}

func (db *DB) newTooNewError(version int64) error {
	return &domain.Error{
		Code: domain.Newer, Remedy: "install a newer tundish",
		Text: fmt.Sprintf("the inbox at %s has schema %d, which this tundish (schema %d) cannot use", db.location.label, version, db.release.Version),
	}
}

func (db *DB) newNotPreparedError(version int64, fit schema.Fit) error {
	remedy := db.PrepareRemedy()
	if fit == schema.Incompatible {
		remedy = "stop all older programs, and then " + remedy
	}
	return &domain.Error{
		Code: domain.Unsupported, Err: storage.ErrNotPrepared, Remedy: remedy,
		Text: fmt.Sprintf("the inbox at %s has schema %d, and this tundish needs %d", db.location.label, version, db.release.Version),
	}
}

func (db *DB) newNotOwnerError() error {
	return &domain.Error{
		Code: domain.Denied, Text: "cannot prepare the inbox at " + db.location.label + ": the role does not own its tables", Remedy: db.PrepareRemedy(),
	}
}

// newUnfinishedMoveError is for the target of a logical replication. Its subscription would not include a migration's
// new tables, so their later changes would be lost without an error.
func (db *DB) newUnfinishedMoveError(op string) error {
	return &domain.Error{
		Code: domain.Busy, Text: fmt.Sprintf("cannot %s the inbox at %s: it needs a migration, but still receives changes by logical replication", op, db.location.label),
		Remedy: "finish the move, run DROP SUBSCRIPTION there, and try again",
	}
}

// newCannotCreateError returns the error for a role that may not create the tables. The member role, which
// `tundish doctor` tells the user to create, never has that right. Only the owner role does.
func (db *DB) newCannotCreateError(schemaExists bool) error {
	remedy := "its owner must create it: " + address.PrepareCommand(db.location.label)
	if !schemaExists {
		remedy = "there is no such schema; look at its name, or run the SQL that `tundish doctor` prints"
	}
	return &domain.Error{Code: domain.Denied, Text: fmt.Sprintf("cannot create the inbox at %s: the role lacks a right", db.location.label), Remedy: remedy}
}

// explainFailedUpgrade describes the errors of the server that have a special cause in a migration. It returns any
// other error unchanged.
func (db *DB) explainFailedUpgrade(ctx context.Context, op string, err error) error {
	e, fromServer := errors.AsType[*pgconn.PgError](err)
	if !fromServer || contextDone(ctx) {
		return err
	}

	var p problem
	switch e.Code {
	case codeNotNow:
		p = problem{domain.Busy, domain.Escape(e.Message), e.Hint}
	case codeLockTimeout:
		p = problem{domain.Busy, "another transaction, such as a backup, is using the tables that the migration must change", "try again when it has ended"}
	case codeInsufficientPrivilege:
		p = problem{domain.Denied, db.redact(e.Message), "the tables' owner needs the right CREATE on the schema; if another role owns a function, run this as that role or an administrator"}
	case "2BP01": // dependent_objects_still_exist
		p = problem{domain.Foreign, db.redact(e.Message + ": " + domain.Escape(e.Detail)), "drop those objects, and try again"}
	default:
		return err
	}
	return db.newError(op, p)
}
