package db

import (
	"cmp"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// callRow receives the row of one call in a one-shot transaction: a record, and the server's time.
type callRow struct {
	dest   []any // for the fields of the record
	micros int64
}

// ScanRow implements [pgx.RowScanner]. A prepared statement answers in the binary format, and any other in
// text. Only the binary format names the types of a record's fields, so pgx scans no other by itself.
func (r *callRow) ScanRow(rows pgx.Rows) error {
	if rows.FieldDescriptions()[0].Format == pgx.BinaryFormatCode {
		return rows.Scan(pgtype.CompositeFields(r.dest), &r.micros)
	}
	var record pgtype.UndecodedBytes
	if err := rows.Scan(&record, &r.micros); err != nil {
		return err
	}
	const inferredFromDest = 0 // in place of a type's object id
	types := rows.Conn().TypeMap()
	fields := pgtype.NewCompositeTextScanner(types, record)
	for i, dest := range r.dest {
		if !fields.Next() {
			return cmp.Or(fields.Err(), fmt.Errorf("the server's record has %d fields, not %d", i, len(r.dest)))
		}
		if err := types.Scan(inferredFromDest, pgx.TextFormatCode, fields.Bytes(), dest); err != nil {
			return err
		}
	}
	return nil
}
