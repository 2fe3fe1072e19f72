// Package oneshot describes a transaction of one statement, which travels with the opening and the commit.
package oneshot

import "context"

// Statement is such a transaction.
type Statement struct {
	Op string // for errors, such as "write to"
	// SQL runs under the lock of the inbox. If it changes anything, it stores the token $1 and returns
	// a number. $2 is the version that the schema must have, and Args follow. Its tables need the schema's name.
	SQL  string
	Args []any
	// RecoverySQL reads the number after a lost answer. A condition on xmin is appended.
	RecoverySQL string
}

// Func runs a shot. It returns 0 and no error if nothing was stored, or ever will be. Tried says that it
// has asked the server. A db.DB offers it privately.
type Func func(context.Context, Statement) (number int64, tried bool, err error)
