package db

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5/pgtype"
)

// acceptEscapedBytea lets a connection read payloads from a server with bytea_output = escape, where pgx
// expects hex. Changing the setting would take a statement in each transaction, because of poolers.
func acceptEscapedBytea(types *pgtype.Map) {
	bytea := &pgtype.Type{Name: "bytea", OID: pgtype.ByteaOID, Codec: byteaCodec{}}
	types.RegisterType(bytea)
	types.RegisterType(&pgtype.Type{Name: "_bytea", OID: pgtype.ByteaArrayOID, Codec: &pgtype.ArrayCodec{ElementType: bytea}})
	types.RegisterDefaultPgType(new([][]byte), "_bytea") // for a field of a record: see callRow
}

// byteaCodec is the codec of pgx, but scans both text formats into a byte slice.
type byteaCodec struct{ pgtype.ByteaCodec }

// PlanScan implements [pgtype.Codec].
func (c byteaCodec) PlanScan(types *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	plan := c.ByteaCodec.PlanScan(types, oid, format, target)
	if _, isSlice := target.(*[]byte); isSlice && format == pgtype.TextFormatCode {
		return byteaTextPlan{hex: plan}
	}
	return plan
}

type byteaTextPlan struct{ hex pgtype.ScanPlan }

// Scan implements [pgtype.ScanPlan]. In the escape format, a backslash comes before another one, or before
// three octal digits.
func (p byteaTextPlan) Scan(text []byte, target any) error {
	dest, isSlice := target.(*[]byte)
	if !isSlice || text == nil || bytes.HasPrefix(text, []byte(`\x`)) {
		return p.hex.Scan(text, target)
	}

	data := make([]byte, 0, len(text))
	for len(text) > 0 {
		next, length := text[0], 1
		if bytes.HasPrefix(text, []byte(`\\`)) {
			length = 2
		} else if next == '\\' {
			length = min(4, len(text))
			code, err := strconv.ParseUint(string(text[1:length]), 8, 8)
			if err != nil {
				return fmt.Errorf("the server's bytea has an invalid escape: %w", err)
			}
			next = byte(code)
		}
		data, text = append(data, next), text[length:]
	}
	*dest = data
	return nil
}
