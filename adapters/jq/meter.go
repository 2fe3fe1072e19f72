package jq

import (
	"context"
	"encoding/json"
	"errors"
	"math/big"
	"strings"

	"github.com/itchyny/gojq"
)

// Limits of one evaluation (PULL-15). Time is never measured.
const (
	maxSteps  = 1_000_000  // instructions of the engine
	maxWork   = 64_000_000 // units of work of its functions: about a byte of output or a nanosecond
	maxBuilt  = 8 << 20    // units in one new value
	maxResult = 1 << 20    // bytes of a template's result
	maxNodes  = 1_000_000  // values inside one value; an object counts as four when it is read
	maxDepth  = 10_000
	maxNumber = 1024 // bytes, because to parse decimal digits takes more than linear time

	elementWork = 16 // for each element of an array

	// maxCost bounds each part of a cost. It is far above maxWork, and a sum of a few fits 32 bits.
	maxCost = 1 << 28
)

// cappedProduct multiplies two costs, up to tooMuch.
func cappedProduct(a, b int) int { return int(min(int64(a)*int64(b), maxCost)) }

// meter limits one evaluation at a time. The engine calls Done of its context once per
// instruction, and so the steps are counted. Before everything that can take long, the
// expression calls a guard (bound.go), which counts its cost.
type meter struct {
	context.Context // the caller's

	stepsLeft, workLeft int // what is left
	nodes               int // in the value that is weighed
	previewCost         int // cost of showing a part of the most expensive value so far
	now                 int64
	code                *gojq.Code             // its guards use this meter
	evaluation          int                    // the number of the evaluation
	patterns            map[[2]string]*pattern // compiled patterns, also of earlier runs
	err                 error
	done                chan struct{} // closed when err is set
}

// Done counts one step. Its channel is closed when the evaluation must end.
func (m *meter) Done() <-chan struct{} {
	m.stepsLeft--
	if m.stepsLeft < 0 {
		_ = m.fail("the expression takes too many steps")
	} else if m.stepsLeft%256 == 0 {
		m.checkContext()
	}
	return m.done
}

// Err returns why the evaluation must end, or nil.
func (m *meter) Err() error { return m.err }

// checkContext checks the caller's context.
func (m *meter) checkContext() {
	if m.err == nil && m.Context.Err() != nil {
		m.err = context.Cause(m.Context)
		close(m.done)
	}
}

// fail ends the evaluation. The expression cannot catch this.
func (m *meter) fail(reason string) error {
	if m.err == nil {
		m.err = errors.New(reason)
		close(m.done)
	}
	return m.err
}

// spend counts n units of work. An error ends the evaluation.
func (m *meter) spend(n int) error {
	if m.err == nil && (n < 0 || n > m.workLeft) {
		return m.fail("the expression works on too much data")
	}
	before := m.workLeft >> 20
	if m.workLeft -= n; m.workLeft>>20 != before {
		m.checkContext()
	}
	return m.err
}

// shallowCost returns the cost of copying v without the values in it.
func (m *meter) shallowCost(v any) int {
	switch v := v.(type) {
	case string:
		m.previewCost = max(m.previewCost, len(v)/4)
		return len(v)
	case []any:
		return elementWork * len(v)
	case map[string]any:
		m.previewCost = max(m.previewCost, 128*len(v))
		return 96 * len(v)
	case json.Number:
		return 8 * len(v)
	case *big.Int:
		return int(min(int64(v.BitLen())*int64(v.BitLen())/64, maxCost)) // the cost of writing its digits
	}
	return 1
}

// buildCost returns the cost of making a value of n units.
func (m *meter) buildCost(n int) int {
	if n > maxBuilt {
		_ = m.fail("the expression builds a value of more than 8 MiB")
	}
	return n
}

// deepCost returns the cost of walking through v. A shared value counts each time that it
// is reached. If v is too large or too deep, the evaluation ends.
func (m *meter) deepCost(v any) int {
	m.nodes = 0
	return min(m.sumCosts(v, 0), maxCost)
}

func (m *meter) sumCosts(v any, depth int) int {
	work := elementWork
	if m.nodes++; m.nodes > maxNodes || depth > maxDepth {
		_ = m.fail("the expression walks a value of more than 1000000 values, or 10000 levels")
	}
	if m.err != nil {
		return work
	}
	array, ok := v.([]any)
	if !ok {
		work += m.shallowCost(v)
	}
	for _, e := range array {
		work = min(work+m.sumCosts(e, depth+1), maxCost)
	}
	if object, ok := v.(map[string]any); ok {
		for k, e := range object {
			work = min(work+len(k)+m.sumCosts(e, depth+1), maxCost)
		}
	}
	return work
}

// format returns a string as it is and any other value as JSON.
func (m *meter) format(v any) (string, error) {
	if text, ok := v.(string); ok {
		return strings.ToValidUTF8(text, "\ufffd"), nil
	}
	if err := m.spend(cappedProduct(4, m.deepCost(v))); err != nil {
		return "", err
	}
	text, err := gojq.Marshal(v)
	if err == nil && len(text) > maxResult {
		err = errors.New("the result is larger than 1 MiB")
	}
	return string(text), err
}
