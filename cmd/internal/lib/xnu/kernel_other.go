//go:build !darwin

package xnu

func sockets() []byte { return nil }
