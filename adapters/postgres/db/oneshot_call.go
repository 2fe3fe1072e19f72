package db

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
)

// shareStatement returns the call of [unversioned.Share]. Its placeholders stand for so many leading arguments,
// then for those of the publish, and then for those of the turn.
func shareStatement(schema string, leading int, s oneshot.Transaction) string {
	sql, last := fmt.Appendf(make([]byte, 0, 512), "CALL %s.%s(", schema, unversioned.Share), int64(0)
	addPlaceholders := func(count int) {
		for i := range count {
			if i > 0 {
				sql = append(sql, ',')
			}
			last++
			sql = strconv.AppendInt(append(sql, '$'), last, 10)
		}
	}
	addPlaceholders(leading)
	for _, call := range []oneshot.Call{s.Publish, s.Turn} {
		if call.Args == nil {
			sql = append(sql, ", NULL"...)
			continue
		}
		sql = append(sql, ", ROW("...)
		addPlaceholders(len(call.Args))
		sql = append(sql, ')')
	}
	return string(append(sql, ", NULL, NULL, NULL, NULL, NULL, NULL)"...))
}

// shareRow receives the results of [unversioned.Share].
type shareRow struct {
	dests   [2][]any // for the fields of the first two columns; nil for a function that was not called
	failure *string
	micros  int64

	totalMicros, commitMicros int64
}

// ScanRow implements [pgx.RowScanner].
func (r *shareRow) ScanRow(rows pgx.Rows) error {
	if err := rows.Scan(nil, nil, &r.failure, &r.micros, &r.totalMicros, &r.commitMicros); err != nil || r.failure != nil {
		return err
	}
	for column, dests := range r.dests {
		if dests == nil {
			continue
		}
		if err := scanRecord(rows.Conn().TypeMap(), rows.FieldDescriptions()[column].Format, rows.RawValues()[column], dests); err != nil {
			return err
		}
	}
	return nil
}

// scanRecord scans the fields of a record. A prepared statement answers in the binary format, and any other in
// text. Only the binary format names the types of the fields, so pgx scans no other by itself.
func scanRecord(types *pgtype.Map, format int16, record []byte, dests []any) error {
	if format == pgx.BinaryFormatCode {
		return types.Scan(pgtype.RecordOID, format, record, pgtype.CompositeFields(dests))
	}
	const inferredFromDest = 0 // in place of a type's object id
	fields := pgtype.NewCompositeTextScanner(types, record)
	for i, dest := range dests {
		if !fields.Next() {
			return cmp.Or(fields.Err(), fmt.Errorf("the server's record has %d fields, not %d", i, len(dests)))
		}
		if err := types.Scan(inferredFromDest, format, fields.Bytes(), dest); err != nil {
			return err
		}
	}
	return nil
}
