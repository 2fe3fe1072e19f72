package cli

import (
	"errors"

	"github.com/spf13/pflag"
)

// onceValue is the value of a flag that a call may have only once. If a call names two
// subscribers or queues, one of them is a mistake. Global flags may be repeated: a
// wrapper of tundish writes them before the command, and its caller after it.
type onceValue struct {
	pflag.Value
	given bool
}

func forbidRepeat(flag *pflag.Flag) {
	if _, many := flag.Value.(pflag.SliceValue); !many {
		flag.Value = &onceValue{Value: flag.Value}
	}
}

// Set implements [pflag.Value].
func (o *onceValue) Set(text string) error {
	if o.given {
		return errors.New("it was given twice")
	}
	o.given = true
	return o.Value.Set(text)
}
