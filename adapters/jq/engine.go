// Package jq evaluates jq expressions with itchyny/gojq, the library behind gh --jq. To read the source, start with
// engine.go and program.go.
//
// Simple expressions, such as .payload.action == "closed" or a path, are evaluated directly on the stored JSON text
// (simple.go, scan.go). All others run on gojq, where a filter receives only the fields that it might read
// (projection.go). An expression sees only its item (PULL-15), and reject.go rejects everything that would reach
// outside it.
//
// Each evaluation has an instruction budget and a work budget but no time limit, so whether an expression fails does
// not depend on the machine. To enforce the budgets, instrument.go inserts calls to guard functions into the syntax
// tree, cost.go estimates what each operation costs, and meter.go tracks what has been spent.
//
// The code in unknown.go detects syntax added by later versions of gojq, so that this package does not misinterpret it.
package jq

import (
	"sync"

	"github.com/tundish-go/tundish/ports"
)

// cacheSize is how many compiled expressions an Engine keeps. maxText is the length of the longest
// expression in bytes, which also limits how deeply one can be nested.
const cacheSize, maxText = 256, 32 << 10

// Engine implements ports.Expressions. It caches compiled expressions, and is safe for concurrent
// use.
type Engine struct {
	mu       sync.Mutex
	programs map[string]*program // by source text; guarded by mu
}

var _ ports.Expressions = (*Engine)(nil)

// New returns an Engine.
func New() *Engine { return &Engine{programs: map[string]*program{}} }

// Filter implements ports.Expressions (PULL-1, CMD-3).
func (e *Engine) Filter(text string) (ports.Matcher, error) {
	return compileCached(e, text, func(p *program) ports.Matcher { return p })
}

// Template implements ports.Expressions (PULL-8, CMD-3).
func (e *Engine) Template(text string) (ports.Renderer, error) {
	return compileCached(e, text, func(p *program) ports.Renderer { return p })
}

// KeySelector implements ports.Expressions (PUB-3).
func (e *Engine) KeySelector(text string) (ports.KeySelector, error) {
	return compileCached(e, text, func(p *program) ports.KeySelector { return p })
}

// Query implements ports.Expressions (VIEW-4).
func (e *Engine) Query(text string) (ports.Query, error) {
	return compileCached(e, text, func(p *program) ports.Query { return p })
}

// compileCached compiles text, or finds it in the cache, and converts the program to the interface
// that the caller needs. Failures are not cached.
func compileCached[T any](e *Engine, text string, convert func(*program) T) (result T, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	p := e.programs[text]
	if p == nil {
		if p, err = compile(text); err != nil {
			return result, err
		}
		if len(e.programs) == cacheSize {
			clear(e.programs)
		}
		e.programs[text] = p
	}
	return convert(p), nil
}
