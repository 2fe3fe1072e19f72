//go:build !linux && !darwin

package process

// environment returns nothing, because tundish cannot read the variables of another process here.
func environment(int) []string { return nil }
