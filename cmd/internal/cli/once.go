package cli

import (
	"errors"

	"github.com/spf13/pflag"
)

var errGivenTwice = errors.New("it was given twice")

// onceValue wraps the value of a flag that may be given only once. If a command line names two
// subscribers or two queues, one of them is a mistake. Global flags such as --db may be repeated,
// because a wrapper script may put one before the command while its caller adds it again after the
// command.
type onceValue struct {
	pflag.Value
	given bool
}

// forbidRepeat makes a flag fail if it is given twice, unless it takes a list.
func forbidRepeat(flag *pflag.Flag) {
	if _, many := flag.Value.(pflag.SliceValue); !many {
		flag.Value = &onceValue{Value: flag.Value}
	}
}

// Set implements [pflag.Value].
func (o *onceValue) Set(text string) error {
	if o.given {
		return errGivenTwice
	}
	o.given = true
	return o.Value.Set(text)
}
