// Package faultdrv wraps a driver of database/sql so that a chosen operation fails:
// before or after its effect, with the transaction gone, or as if the process died
// there. Only tests import it.
package faultdrv
