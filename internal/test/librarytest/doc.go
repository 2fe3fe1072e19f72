// Package librarytest uses package tundish as a service does: on real files and servers, under load,
// and with processes that are killed. It also runs the worker of docs/guides/go.md.
package librarytest
