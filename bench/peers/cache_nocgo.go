//go:build unix && !cgo

package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"slices"

	sqlite "github.com/ncruces/go-sqlite3/driver"
)

// openWithCache adds a cache of statements, which this driver lacks.
func openWithCache(address string) (*sql.DB, error) {
	connector, err := new(sqlite.SQLite).OpenConnector(address)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(cachingConnector{connector}), nil
}

type cachingConnector struct{ driver.Connector }

func (c cachingConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &cachingConn{driverConn: conn.(driverConn)}, nil
}

// driverConn and driverStatement have the methods that database/sql finds in the driver's types.
type (
	driverConn interface {
		sqlite.Conn
		driver.ExecerContext
		driver.NamedValueChecker
	}
	driverStatement interface {
		driver.Stmt
		driver.StmtExecContext
		driver.StmtQueryContext
		driver.NamedValueChecker
	}
)

// cachingConn keeps the statements that were closed last.
type cachingConn struct {
	driverConn
	idle []*cachedStatement // the oldest first
}

func (c *cachingConn) PrepareContext(ctx context.Context, query string) (driver.Stmt, error) {
	for i, statement := range slices.Backward(c.idle) {
		if statement.query == query {
			c.idle = slices.Delete(c.idle, i, i+1)
			return statement, nil
		}
	}
	statement, err := c.driverConn.PrepareContext(ctx, query)
	if err != nil {
		return nil, err
	}
	return &cachedStatement{statement.(driverStatement), c, query}, nil
}

func (c *cachingConn) Close() error {
	for _, statement := range c.idle {
		_ = statement.driverStatement.Close() // one that stays open fails the next line
	}
	return c.driverConn.Close()
}

type cachedStatement struct {
	driverStatement
	conn  *cachingConn
	query string
}

// Close returns the statement to the cache.
func (s *cachedStatement) Close() error {
	c := s.conn
	if c.idle = append(c.idle, s); len(c.idle) <= cachedStatements {
		return nil
	}
	oldest := c.idle[0]
	c.idle = slices.Delete(c.idle, 0, 1)
	return oldest.driverStatement.Close()
}
