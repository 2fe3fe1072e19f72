package tundish

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
)

// Typed returns a [Handler] that decodes each payload with [json.Unmarshal] and passes it to handle. An item that
// cannot be decoded into T is parked immediately, with the reason. Unknown and missing fields are not an error, but a
// null payload can be decoded only into a map, a slice or an interface (LIB-10).
func Typed[T any](handle func(ctx context.Context, d Delivery, payload T) error) Handler {
	if handle == nil {
		return nil // which Consume refuses
	}
	target := reflect.TypeFor[T]()
	takesNull := target.Kind() == reflect.Map || target.Kind() == reflect.Slice || target.Kind() == reflect.Interface
	return func(ctx context.Context, d Delivery) error {
		if string(d.Payload) == "null" && !takesNull {
			return Park(fmt.Errorf("the payload does not fit %s: it is null", target))
		}
		var payload T
		if err := json.Unmarshal(d.Payload, &payload); err != nil {
			return Park(fmt.Errorf("the payload does not fit %s: %w", target, err))
		}
		return handle(ctx, d, payload)
	}
}
