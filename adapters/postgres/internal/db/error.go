package db

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/tundish-go/tundish/domain"
)

// contextDone reports whether ctx has ended. If its deadline has passed but its timer has not fired
// yet, contextDone waits for that. Otherwise a socket timeout with the same deadline could be
// mistaken for a failure of the network.
func contextDone(ctx context.Context) bool {
	if end, ok := ctx.Deadline(); ok && !time.Now().Before(end) {
		<-ctx.Done()
	}
	return ctx.Err() != nil
}

// deadlineError returns the error for an operation whose context has ended.
func (db *DB) deadlineError(ctx context.Context, op string) error {
	return &domain.Error{
		Code: domain.Deadline, Text: fmt.Sprintf("cannot %s the inbox at %s in the time given", op, db.location.label), Err: context.Cause(ctx),
	}
}

// These are SQLSTATE codes of the server.
const (
	codeLockTimeout           = "55P03" // lock_timeout has expired
	codeDeadlock              = "40P01"
	codeInsufficientPrivilege = "42501"
	codeUndefinedColumn       = "42703"
)

// hasCode reports whether err comes from the server and has one of the given SQLSTATE codes.
func hasCode(err error, codes ...string) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && slices.Contains(codes, e.Code)
}

// isStatementError reports whether the server has rejected a statement and keeps the connection
// open.
func isStatementError(err error) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && e.SeverityUnlocalized == "ERROR"
}

// isTemporaryRefusal reports whether the server refused a connection because it is starting (57P03)
// or has too many clients (53300).
func isTemporaryRefusal(err error) bool { return hasCode(err, "57P03", "53300") }

// isMissingObject reports whether a statement named a table (42P01), function (42883) or schema
// (3F000) that does not exist.
func isMissingObject(err error) bool { return hasCode(err, "42P01", "42883", "3F000") }

// isIdleTimeout reports whether the server ended the transaction because it was idle for too long.
// The server has then not run anything that was sent afterward.
func isIdleTimeout(err error) bool { return hasCode(err, "25P03") }

// problem holds the parts of an error message: the code, what is wrong, and what the user can do.
type problem struct {
	code          domain.Code
	cause, remedy string
}

// describeError turns an error of the server or the connection into a one-line [domain.Error].
// Unlike pgx's messages, the result never contains the user name or the password (PG-13). If ctx
// has ended, that is reported as the cause. A nil error or a domain.Error is returned unchanged.
func (db *DB) describeError(ctx context.Context, op string, err error) error {
	var known *domain.Error
	if err == nil || errors.As(err, &known) {
		return err
	}
	var serverErr *pgconn.PgError
	fromServer := errors.As(err, &serverErr)
	if fromServer && serverErr.Code == codeLockTimeout {
		awaitImminentDeadline(ctx)
	}
	if contextDone(ctx) {
		return db.deadlineError(ctx, op)
	}

	p := connectionProblem(err, requiresTLS(db.location.config))
	if fromServer {
		p = db.serverProblem(serverErr)
	}
	return db.newError(op, p)
}

func (db *DB) newError(op string, p problem) error {
	return &domain.Error{Code: p.code, Text: fmt.Sprintf("cannot %s the inbox at %s: %s", op, db.location.label, p.cause), Remedy: p.remedy}
}

// awaitImminentDeadline is called after a lock timeout. If the deadline of ctx is very close, it
// waits until ctx has ended. The lock timeout was then derived from that deadline, so the failure
// should be reported as a missed deadline.
func awaitImminentDeadline(ctx context.Context) {
	_, hasDeadline := ctx.Deadline()
	if hasDeadline && lockTimeoutFor(ctx) <= lockWaitMargin {
		<-ctx.Done()
	}
}

// serverProblem explains an error of the server by its SQLSTATE code, or else by the code's class.
func (db *DB) serverProblem(e *pgconn.PgError) problem {
	if isMissingObject(e) && strings.Contains(e.Message, "tundish_") {
		return problem{domain.IO, db.redact(e.Message) + ", as after an incomplete restore", db.PrepareRemedy()}
	}

	switch e.Code {
	case "28P01": // invalid_password
		return db.location.passwordProblem()
	case "28000": // invalid_authorization_specification
		return problem{domain.Denied, "the server does not accept the user or the password", "name the user in the address, and put the password into the file that PGPASSFILE names"}
	case codeBadOptions:
		return problem{domain.Invalid, "the server refuses a setting: " + db.redact(e.Message), "correct or remove options in the address, or PGOPTIONS"}
	case "XX001", "XX002": // data_corrupted, index_corrupted
		return problem{domain.Corrupt, db.redact(e.Message), "look at the server's log"}
	case codeInsufficientPrivilege:
		return problem{domain.Denied, "the role lacks a right", "run the SQL that `tundish doctor` prints, as the owner of the database"}
	case "3D000": // invalid_catalog_name
		return problem{domain.IO, "the server has no such database", "create it, or name another one"}
	case "25006": // read_only_sql_transaction
		return problem{domain.ReadOnly, "the server is read-only", "name the primary server, or wait until it is one"}
	case "53100": // disk_full
		return problem{domain.Full, "the server's disk is full", "free space on it"}
	case codeLockTimeout, codeDeadlock:
		return problem{domain.Busy, "others kept it locked", "try again"}
	case codeOtherSchema:
		return problem{domain.IO, "its schema keeps changing", "try again"}
	case codeMissingStatement, codeDuplicateStatement:
		return problem{domain.IO, "a connection pooler has mixed up prepared statements, so this process no longer prepares any", "try again"}
	case "22012": // division_by_zero, which our SQL raises for a missing row; see FailIfNone
		return problem{domain.NotFound, "the subscription or prompt to change does not exist", ""}
	case "25P03": // idle_in_transaction_session_timeout
		return problem{domain.Busy, "the server heard nothing from this process for too long, as happens when it stalls, and has ended its transaction", "try again"}
	case "42P07", "42710", "42723": // the name of a table, another object or a function is taken
		return problem{domain.Foreign, db.redact(e.Message), "rename the other object, or move the inbox to a schema of its own"}
	case codeUndefinedColumn, "42P01", "42804", "42883": // a column, table or function is missing, or a type is wrong
		return problem{domain.Foreign, "its tables are not those of tundish", "name another schema with ?schema=NAME"}
	}
	return db.classProblem(e)
}

// classProblem explains an error of the server by the first two characters of its code.
func (db *DB) classProblem(e *pgconn.PgError) problem {
	text := db.redact(e.Message)
	switch e.Code[:min(2, len(e.Code))] {
	case "53": // insufficient resources
		return problem{domain.Busy, text, "try again, or let the server accept more connections"}
	case "57", "08": // operator intervention, connection exception
		return problem{domain.IO, text, "try again when the server is up"}
	case "XX", "58": // internal error; an error of the disk, which a failover may cure
		return problem{domain.IO, text, "try again, or look at the log of the server or its pooler"}
	case "0A", "42": // feature not supported, syntax error
		return problem{domain.Unsupported, text, "use PostgreSQL 15 or newer"}
	}
	return problem{domain.Internal, text + " (" + e.Code + ")", "look at the server's log"}
}

// redact removes the user name from a message of the server, where it appears in double quotes.
func (db *DB) redact(text string) string {
	return strings.ReplaceAll(text, `"`+db.location.config.User+`"`, "…")
}

// connectionProblem explains an error of the network, of TLS or of the authentication handshake.
// Unless TLS is required, err has a server's refusal of it beside the error of the next attempt.
func connectionProblem(err error, requiresTLS bool) problem {
	const network = "look at the address, the server and the network"
	var invalidCertificate x509.CertificateInvalidError
	var unknownAuthority x509.UnknownAuthorityError
	var wrongHostname x509.HostnameError
	var unverified *tls.CertificateVerificationError
	var dns *net.DNSError
	var syscallErr *os.SyscallError

	switch {
	case errors.Is(err, errOtherProtocol), errors.As(err, new(tls.RecordHeaderError)):
		return problem{domain.IO, "the program at that address is not PostgreSQL", "look at the address, above all at its port"}
	case strings.Contains(err.Error(), "channel binding"):
		return problem{domain.Denied, "the server does not offer what channel_binding requires", "use TLS and a SCRAM password there, or take the parameter out"}
	case strings.Contains(err.Error(), "require_auth check"):
		return problem{domain.Denied, "the server authenticates in a way that require_auth does not allow", "change its pg_hba.conf, or the parameter"}
	case requiresTLS && strings.Contains(err.Error(), "tls: protocol version"):
		return problem{domain.Denied, "the server accepts none of the allowed versions of TLS", "look at " + minTLS + " and " + maxTLS}
	case errors.As(err, &invalidCertificate) && invalidCertificate.Reason == x509.Expired:
		return problem{domain.Denied, "the server's certificate has expired or is not valid yet", "renew it, and look at the clocks"}
	case errors.As(err, &unknownAuthority):
		return problem{domain.Denied, "the server's certificate is signed by an unknown authority", "add the parameter sslrootcert=FILE to the URL, with the CA's certificate as FILE"}
	case errors.As(err, &wrongHostname):
		return problem{domain.Denied, "the server's certificate is for another host", "use the name that is in the certificate, or verify only its CA with the parameters sslmode=verify-ca&sslrootcert=FILE"}
	case errors.As(err, &unverified):
		return problem{domain.Denied, "the server's certificate is not valid", "renew it"}
	case requiresTLS && strings.Contains(err.Error(), "server refused TLS connection"):
		return problem{domain.Denied, "the server offers no TLS", "switch it on there, or add ?sslmode=disable if the network is safe"}
	case errors.Is(err, pgconn.ErrReadOnlyConnection), errors.Is(err, pgconn.ErrStandbyConnection):
		return problem{domain.IO, "no server that answers is the primary", "name the primary server, or wait until a standby is promoted"}
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, context.DeadlineExceeded):
		return problem{domain.IO, "it does not answer", network}
	case errors.As(err, &dns):
		return problem{domain.IO, "the host was not found", network}
	case errors.As(err, &syscallErr):
		return problem{domain.IO, syscallErr.Err.Error(), network}
	}
	return problem{domain.IO, "the connection was lost", network}
}
