//go:build !unix

package main

// memory is 0: the state of a process does not tell it here.
func (outcome) memory() int64 { return 0 }
