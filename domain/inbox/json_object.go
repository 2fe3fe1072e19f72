package inbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// This file decodes the flat JSON objects that hooks read: stored rules and messages. Decoding into a struct would be
// shorter, but encoding/json first inspects each type by reflection. For the rules alone, that would cost every hook
// 0.1 to 0.2 ms. It would also accept names in any case.

// decodeObject reads a JSON object of scalar values token by token, and calls set for each field.
func decodeObject(dec *json.Decoder, set func(name string, value json.Token) error) error {
	open, err := dec.Token()
	switch {
	case err == io.EOF:
		return io.ErrUnexpectedEOF
	case err != nil:
		return err
	case open != json.Delim('{'):
		return errors.New("they are not a JSON object")
	}

	for dec.More() {
		name, err := dec.Token()
		if err != nil {
			return err
		}
		value, err := dec.Token()
		if err != nil {
			return err
		}
		field, _ := name.(string) // never fails, because the decoder accepts only strings as names
		if err := set(field, value); err != nil {
			return err
		}
	}

	_, err = dec.Token()
	return err
}

func setText[T ~string](field *T, name string, value json.Token) error {
	switch value := value.(type) {
	case nil:
	case string:
		*field = T(value)
	default:
		return fmt.Errorf("%s is not a string", name)
	}
	return nil
}

func setSwitch(field *bool, name string, value json.Token) error {
	switch value := value.(type) {
	case nil:
	case bool:
		*field = value
	default:
		return fmt.Errorf("%s is neither true nor false", name)
	}
	return nil
}

func setNumber(field *int64, name string, value json.Token) (err error) {
	switch value := value.(type) {
	case nil:
	case json.Number:
		if *field, err = value.Int64(); err != nil {
			return fmt.Errorf("%s is %s, which is not a whole number in the allowed range", name, value)
		}
	default:
		return fmt.Errorf("%s is not a number", name)
	}
	return nil
}
