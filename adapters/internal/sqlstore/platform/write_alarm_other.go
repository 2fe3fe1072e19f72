//go:build !linux

package platform

import (
	"context"
	"errors"
	"time"
)

// WriteAlarm is not supported on this system.
type WriteAlarm struct{}

// CanAwaitWrites returns false, because this system has no WriteAlarm.
func CanAwaitWrites() bool { return false }

// NewWriteAlarm returns [errors.ErrUnsupported].
func NewWriteAlarm(string) (*WriteAlarm, error) { return nil, errors.ErrUnsupported }

// Wait returns [errors.ErrUnsupported].
func (*WriteAlarm) Wait(context.Context, time.Duration) error { return errors.ErrUnsupported }

// Close does nothing.
func (*WriteAlarm) Close() error { return nil }
