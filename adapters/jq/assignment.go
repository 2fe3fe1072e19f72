package jq

import (
	"github.com/itchyny/gojq"
)

// assignment predicts what gojq copies when it sets the values at several paths of one value.
//
// gojq copies each object and array along a path, and then changes those copies in place for later paths.
// There are two exceptions. Setting a slice copies its array each time. And when |= hands its right side a
// slice or one of the copies, gojq gives up all copies, because the right side may keep what it gets.
type assignment struct {
	meter    *meter
	isUpdate bool // the operator is |=, or one that is built on it

	root  place
	round int // begins at 1, and grows each time that gojq gives up its copies

	cost        int // units of work for copying the parts of the old value
	valueCopies int // how often the elements of one result of the right side may be copied into arrays
}

// place is a position in the value that is assigned to.
type place struct {
	children map[any]*place
	copiedIn int // the round in which its object or array was last copied; 0 for never
	slices   int // the number of slices of it that were set
	length   int // the length to which indexes past its end have extended it
}

// anySlice is the key of the place of each slice of an array.
type anySlice struct{}

// predictAssignment returns the prediction for paths, which is an array of paths in v.
func predictAssignment(m *meter, v, paths any, isUpdate bool) *assignment {
	a := &assignment{meter: m, isUpdate: isUpdate, round: 1}
	list, _ := paths.([]any)
	for _, path := range list {
		steps, _ := path.([]any)
		a.set(v, steps)
	}
	return a
}

// set adds the cost of one path.
func (a *assignment) set(v any, path []any) {
	at, endsInSlice := &a.root, false
	for _, step := range path {
		key := keyOf(v, step)
		endsInSlice = key == anySlice{}
		if at.copiedIn != a.round || endsInSlice {
			a.charge(max(a.meter.shallowCost(v), elementWork*at.length))
			at.copiedIn = a.round
		}
		a.charge(elementWork + indexCost(a.meter, step, nil))

		if endsInSlice {
			a.countSlice(at)
		} else if index, ok := key.(int); ok {
			a.extend(at, v, index)
		}
		at, v = at.child(key), childAt(v, step)
	}

	if a.isUpdate && (endsInSlice || at.copiedIn == a.round) {
		a.round++
	}
}

// countSlice notes that a slice of an array is set. That copies the new elements, and those of the
// array's earlier slices. = has one result for all paths, and |= has one for each.
func (a *assignment) countSlice(array *place) {
	array.slices++
	if a.isUpdate {
		a.valueCopies = max(a.valueCopies, array.slices)
	} else {
		a.valueCopies = min(a.valueCopies+array.slices, maxCost)
	}
}

// extend charges for the nulls with which an index past the end fills an array.
func (a *assignment) extend(array *place, v any, index int) {
	elements, _ := v.([]any)
	if length := max(len(elements), array.length); index >= length {
		array.length = min(index, maxNodes) + 1
		a.charge(cappedProduct(elementWork, max(array.length-length, 0)))
	}
}

func (a *assignment) charge(cost int) { a.cost = min(a.cost+min(cost, maxCost), maxCost) }

func (p *place) child(key any) *place {
	if p.children == nil {
		p.children = map[any]*place{}
	}
	if p.children[key] == nil {
		p.children[key] = new(place)
	}
	return p.children[key]
}

// keyOf returns what one step of a path selects in v: a name, an index from the start, or [anySlice].
// It returns nil for a step that gojq will refuse.
func keyOf(v, step any) any {
	switch step := step.(type) {
	case string:
		return step
	case map[string]any:
		return anySlice{}
	}

	index, isNumber := gojq.ToInt(step)
	if !isNumber {
		return nil
	}
	if elements, _ := v.([]any); index < 0 {
		return index + len(elements)
	}
	return index
}

// childAt returns the element of an object or array at one step of a path, or nil if there is none.
// For a slice, and for any other v, it returns v.
func childAt(v, step any) any {
	switch container := v.(type) {
	case map[string]any:
		key, _ := step.(string)
		return container[key]
	case []any:
		key := keyOf(v, step)
		if key == (anySlice{}) {
			return v
		}
		if at, ok := key.(int); ok && 0 <= at && at < len(container) {
			return container[at]
		}
		return nil
	}
	return v
}
