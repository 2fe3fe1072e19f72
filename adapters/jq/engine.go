// Package jq runs jq expressions on itchyny/gojq, which gh --jq uses too.
//
// Simple expressions, such as .payload.action == "closed" or a path, are answered from
// the stored text (plain.go, scan.go). All others go to gojq. An expression sees only
// its item (PULL-15), and refuse.go refuses everything that reaches outside. The number
// of steps and the sizes are limited (bound.go, guard.go, meter.go), but not the time.
// So an expression fails on every machine or on none.
package jq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/itchyny/gojq"

	"github.com/tundish-go/tundish/ports"
)

// How many texts an Engine remembers, and the longest text in bytes. The length also
// limits how deeply an expression is nested.
const cacheSize, maxText = 256, 32 << 10

// Engine implements ports.Expressions. It is safe for concurrent use. It remembers
// compiled texts.
type Engine struct {
	mu       sync.Mutex
	programs map[string]*program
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

// compileCached returns the compiled text for one use. Texts that do not compile are not
// remembered.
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

// program is a compiled text. Several evaluations can use it at the same time.
type program struct {
	text           string
	key            string // result of Key
	hasKey         bool
	simpleFilter   *simpleExpr // nil if the engine must answer, as in the next two
	simpleTemplate *simpleExpr
	simpleQuery    *simpleExpr
	stepLimit      int // limit of one evaluation

	// These are for the engine. For a simple text, which always compiles, they are made
	// only if the engine is needed.
	guardedTree func() (*gojq.Query, error) // with its guards
	idleMeters  sync.Pool                   // of meters with their code
}

// compile compiles a jq expression. It must use only its item (CMD-3, PULL-15).
func compile(text string) (*program, error) {
	if len(text) > maxText {
		return nil, errorAtToken(text[:100], "", "the expression is longer than 32 KiB", "")
	}
	if strings.TrimSpace(text) == "" {
		return nil, errorAtToken(text, "", "the expression is empty", "write . for the whole item")
	}
	q, err := gojq.Parse(text)
	if err == nil {
		err = resolveLocations(text, q)
	}
	if err != nil {
		return nil, explainSyntaxError(text, err)
	}
	definesFunctions, err := checkAllowed(text, q)
	if err != nil {
		return nil, err
	}
	p := &program{
		text: text, simpleFilter: parseSimpleFilter(q), simpleTemplate: parseSimpleTemplate(q), simpleQuery: parseSimpleTemplate(q, "payload"), stepLimit: maxSteps,
		guardedTree: sync.OnceValues(func() (*gojq.Query, error) { return instrument(q) }),
	}
	p.key, p.hasKey = requiredKey(q)
	if definesFunctions {
		p.stepLimit = maxSteps / 4 // with functions, the engine needs longer to find a variable
	}
	if p.simpleFilter == nil && p.simpleTemplate == nil {
		m, err := p.acquireMeter()
		if err != nil {
			return nil, err
		}
		p.idleMeters.Put(m)
	}
	return p, nil
}

// acquireMeter returns an idle meter, or a new one.
func (p *program) acquireMeter() (m *meter, err error) {
	if m, ok := p.idleMeters.Get().(*meter); ok {
		return m, nil
	}
	defer func() {
		if recover() != nil { // the engine's compiler panics if it gives up
			err = errorAtToken(p.text, "", "the expression cannot be compiled", "")
		}
	}()
	q, err := p.guardedTree()
	if err != nil {
		return nil, err
	}
	m = &meter{patterns: map[[2]string]*pattern{}}
	if m.code, err = gojq.Compile(q, nativeFunctions(m)...); err != nil {
		return nil, explainCompileError(p.text, err)
	}
	return m, nil
}

// run calls yield with each output of the expression, until yield returns false. The
// input is the item, or only its payload. The error is that of the expression or of
// yield, or the cause of the caller's context.
func (p *program) run(ctx context.Context, doc ports.Document, wholeItem bool, yield func(m *meter, output any) (more bool, err error)) (err error) {
	m, err := p.acquireMeter()
	if err != nil {
		return err
	}
	defer p.idleMeters.Put(m)
	if len(m.patterns) > 64 {
		clear(m.patterns)
	}
	*m = meter{
		Context: ctx, stepsLeft: p.stepLimit, workLeft: maxWork, now: doc.Now, done: make(chan struct{}),
		code: m.code, evaluation: m.evaluation + 1, patterns: m.patterns,
	}
	if m.checkContext(); m.err != nil {
		return m.err
	}
	input, err := m.decode(doc.Payload)
	if err != nil {
		return err
	}
	if wholeItem {
		item := map[string]any{"payload": input}
		for _, name := range []string{"id", "queue", "key", "created_at"} {
			item[name], _ = (&operand{itemField: name}).resolve(&doc, nil)
		}
		input = item
	}
	defer func() {
		if recover() != nil {
			err = errors.New("the expression does something that the engine cannot do")
		}
	}()
	outputs := m.code.RunWithContext(m, input)
	for {
		v, ok := outputs.Next()
		if m.err != nil || !ok {
			return m.err
		}
		if failure, failed := v.(error); failed {
			if thrown, ok := errors.AsType[gojq.ValueError](failure); ok && m.spend(m.deepCost(thrown.Value())) != nil { // error(x)
				return m.err
			}
			text := strings.TrimPrefix(failure.Error(), "error: ")
			return errors.New(strings.ToValidUTF8(text[:min(len(text), 4096)], ""))
		}
		if more, err := yield(m, v); err != nil || !more {
			return err
		}
	}
}

// Match implements ports.Matcher. It stops at the first output that is neither false
// nor null (PULL-1).
func (p *program) Match(ctx context.Context, doc ports.Document) (matched bool, err error) {
	if p.simpleFilter != nil {
		if matched, ok := p.simpleFilter.match(ctx, &doc); ok {
			return matched, nil
		}
	}
	err = p.run(ctx, doc, true, func(_ *meter, v any) (bool, error) {
		matched = v != nil && v != false
		return !matched, nil
	})
	return matched, err
}

// Key implements ports.Matcher (PULL-14).
func (p *program) Key() (string, bool) { return p.key, p.hasKey }

// Render implements ports.Renderer (PULL-8). A result over 1 MiB is an error.
func (p *program) Render(ctx context.Context, doc ports.Document) (string, error) {
	if p.simpleTemplate != nil {
		if text, ok := p.simpleTemplate.render(ctx, &doc); ok {
			return text, nil
		}
	}
	var texts []string
	size := 0
	err := p.run(ctx, doc, true, func(m *meter, v any) (bool, error) {
		text, err := m.format(v)
		if size += len(text) + 1; err == nil && size > maxResult+1 {
			err = errors.New("the result is larger than 1 MiB")
		}
		texts = append(texts, text)
		return true, err
	})
	if err != nil {
		return "", err
	}
	return strings.Join(texts, "\n"), nil
}

// Select implements ports.KeySelector (PUB-3).
func (p *program) Select(ctx context.Context, doc ports.Document) (*string, error) {
	var values []any
	err := p.run(ctx, doc, false, func(_ *meter, v any) (bool, error) {
		values = append(values, v)
		return len(values) < 2, nil
	})
	got := "more than one value"
	switch {
	case err != nil || len(values) == 1 && values[0] == nil:
		return nil, err
	case len(values) == 0:
		got = "nothing"
	case len(values) == 1:
		if key, ok := values[0].(string); ok {
			return &key, nil
		}
		got = "the " + gojq.TypeOf(values[0]) + " " + gojq.Preview(values[0])
	}
	return nil, fmt.Errorf("the key expression gives %s; it must give one string, or null for no key", got)
}

// Run implements ports.Query (VIEW-4). An output over 1 MiB is an error.
func (p *program) Run(ctx context.Context, input []byte, now int64, yield func(output string) error) error {
	doc := ports.Document{Payload: input, Now: now}
	if p.simpleQuery != nil {
		if text, ok := p.simpleQuery.render(ctx, &doc); ok {
			return yield(text)
		}
	}
	return p.run(ctx, doc, false, func(m *meter, v any) (bool, error) {
		text, err := m.format(v)
		if err != nil {
			return false, err
		}
		return true, yield(text)
	})
}
