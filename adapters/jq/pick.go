package jq

import (
	"maps"
	"slices"

	"github.com/itchyny/gojq"
)

// copyTree records which keys and indexes have been set inside a value, with a subtree for each. If
// a value's tree is not empty, the value has already been copied and may be changed in place.
type copyTree map[any]copyTree

// assemble is the fast path of jq's pick. It builds one value from [path, value] pairs, and returns
// it in an array of one element. It copies each container once, where setpath would copy it for
// each pair. It returns nil if a step is neither a key nor a non-negative index, and the prelude
// then falls back to setpath.
func (m *meter) assemble(pairs []any) any {
	var result any
	copies := copyTree{}
	for _, p := range pairs {
		pair, _ := p.([]any)
		path, ok := pair[0].([]any)
		if ok {
			result, ok = m.setPath(result, copies, path, pair[1])
		}
		if !ok {
			return nil
		}
	}
	return []any{result}
}

// setPath stores value at path inside in, and returns the result. Ok is false if the budget is
// spent, or if a step is not a valid key or index for its container.
func (m *meter) setPath(in any, copies copyTree, path []any, value any) (out any, ok bool) {
	if len(path) == 0 {
		clear(copies)
		return value, true
	}
	if len(path) > maxDepth {
		return nil, false
	}

	shared := len(copies) == 0 // not copied yet, so it must not be changed in place
	err := m.spend(256 + indexCost(m, path[0], nil))
	if err == nil && shared {
		err = m.spend(512 + m.shallowCost(in))
	}
	if err != nil {
		return nil, false
	}

	key, isKey := path[0].(string)
	if object, isObject := in.(map[string]any); isKey && (isObject || in == nil) {
		if shared {
			object = maps.Collect(maps.All(object))
		}
		object[key], ok = m.setPath(object[key], copies.child(key), path[1:], value)
		return object, ok
	}

	at, isIndex := gojq.ToInt(path[0])
	array, isArray := in.([]any)
	fitsArray := isArray || in == nil
	if !isIndex || at < 0 || !fitsArray {
		return nil, false
	}
	missing := max(0, at+1-len(array))
	if err := m.spend(elementWork * missing); err != nil {
		return nil, false
	}
	if shared {
		array = slices.Clone(array)
	}
	array = append(array, make([]any, missing)...)
	array[at], ok = m.setPath(array[at], copies.child(at), path[1:], value)
	return array, ok
}

// child returns the subtree for a step, and creates it if necessary.
func (c copyTree) child(step any) copyTree {
	if c[step] == nil {
		c[step] = copyTree{}
	}
	return c[step]
}
