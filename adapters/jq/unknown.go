package jq

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// vocabulary lists parts of gojq's syntax tree, each between spaces: fields as Node.Field, and the
// values of enumerations by their names in Go.
type vocabulary string

// knownSyntax is what this package was written for. A program that embeds the library may be built
// with a later gojq, whose trees have more (decision 29).
const knownSyntax vocabulary = " Query.Meta Query.Imports Query.FuncDefs Query.Term Query.Left Query.Right Query.Patterns Query.Op" +
	" Term.Type Term.Index Term.Func Term.Object Term.Array Term.Number Term.Unary Term.Format Term.Str Term.If Term.Try" +
	" Term.Reduce Term.Foreach Term.Label Term.Break Term.Query Term.SuffixList" +
	" Index.Name Index.Str Index.Start Index.End Index.IsSlice Suffix.Index Suffix.Iter Suffix.Optional" +
	" String.Format String.Str String.Queries Func.Name Func.Args FuncDef.Name FuncDef.Args FuncDef.Body Unary.Op Unary.Term" +
	" Array.Query Object.KeyVals ObjectKeyVal.Key ObjectKeyVal.KeyString ObjectKeyVal.KeyQuery ObjectKeyVal.Val" +
	" Pattern.Name Pattern.Array Pattern.Object PatternObject.Key PatternObject.KeyString PatternObject.KeyQuery PatternObject.Val" +
	" If.Cond If.Then If.Elif If.Else IfElif.Cond IfElif.Then Try.Body Try.Catch Label.Ident Label.Body" +
	" Reduce.Query Reduce.Patterns Reduce.Start Reduce.Update Foreach.Query Foreach.Patterns Foreach.Start Foreach.Update Foreach.Extract" +
	" TermTypeIdentity TermTypeRecurse TermTypeNull TermTypeTrue TermTypeFalse TermTypeIndex TermTypeFunc TermTypeObject TermTypeArray" +
	" TermTypeNumber TermTypeUnary TermTypeFormat TermTypeString TermTypeIf TermTypeTry TermTypeReduce TermTypeForeach TermTypeLabel" +
	" TermTypeBreak TermTypeQuery" +
	" OpPipe OpComma OpAdd OpSub OpMul OpDiv OpMod OpEq OpNe OpGt OpLt OpGe OpLe OpAnd OpOr OpAlt OpAssign OpModify" +
	" OpUpdateAdd OpUpdateSub OpUpdateMul OpUpdateDiv OpUpdateMod OpUpdateAlt "

func (known vocabulary) has(name string) bool {
	return strings.Contains(string(known), " "+strings.TrimPrefix(name, "gojq.")+" ")
}

// unknownSyntax describes what a tree has beyond a vocabulary. The zero value means nothing.
type unknownSyntax struct {
	isPresent   bool                // the expression must run on gojq
	isUnbounded bool                // guards cannot be added, so the expression must not run at all
	terms       map[*gojq.Term]bool // the innermost terms around it, which pay as unlisted built-ins do
}

// findUnknown returns what q has beyond the vocabulary (PULL-15.12).
func (known vocabulary) findUnknown(q *gojq.Query) (unknown unknownSyntax) {
	enclosing := []*gojq.Term{nil}
	enter := func(node any) bool {
		if t, isTerm := node.(*gojq.Term); isTerm {
			enclosing = append(enclosing, t)
		}
		fields := known.unknownFields(node)
		if len(fields) == 0 {
			return true
		}

		if !unknown.isPresent {
			unknown = unknownSyntax{isPresent: true, terms: map[*gojq.Term]bool{}}
		}
		unknown.terms[enclosing[len(enclosing)-1]] = true
		if isTakenApart(node) || slices.ContainsFunc(fields, mayEvadeChecks) {
			unknown.isUnbounded = true
		}
		return true
	}
	leave := func(node any, _ []string) {
		if _, isTerm := node.(*gojq.Term); isTerm {
			enclosing = enclosing[:len(enclosing)-1]
		}
	}
	walk(q, enter, leave)
	return unknown
}

// unknownFields returns the values of those fields of a node that the vocabulary lacks. It returns
// none if gojq prints the node alike without them: the text is the whole meaning, so they hold
// something like a position.
func (known vocabulary) unknownFields(node any) (unknown []reflect.Value) {
	whole := reflect.ValueOf(node).Elem()
	if whole.Kind() != reflect.Struct {
		return nil
	}

	understood := reflect.New(whole.Type())
	for i := range whole.NumField() {
		value := whole.Field(i)
		if value.IsZero() {
			continue
		}
		if known.hasField(whole.Type(), i) && known.hasValue(value) {
			understood.Elem().Field(i).Set(value)
		} else {
			unknown = append(unknown, value)
		}
	}
	if len(unknown) == 0 || printAlike(node, understood.Interface()) {
		return nil
	}
	return unknown
}

func (known vocabulary) hasField(node reflect.Type, i int) bool {
	return known.has(node.Name() + "." + node.Field(i).Name)
}

// hasValue is false only for a value of an enumeration that the vocabulary lacks.
func (known vocabulary) hasValue(field reflect.Value) bool {
	if field.Kind() != reflect.Int {
		return true
	}
	value, isNamed := field.Interface().(fmt.GoStringer)
	return !isNamed || known.has(value.GoString())
}

// printAlike reports whether gojq prints two nodes as the same text.
func printAlike(a, b any) bool {
	defer func() { _ = recover() }() // gojq panics on a node that lacks an essential field

	first, isPrintable := a.(fmt.Stringer)
	second, _ := b.(fmt.Stringer)
	return isPrintable && first.String() == second.String()
}

// isTakenApart reports whether instrument cannot keep a node in one piece. It would not know where
// an unknown field belongs then. An unknown operator counts too, since no guard fits it.
func isTakenApart(node any) bool {
	switch node := node.(type) {
	case *gojq.Query:
		unguarded := []gojq.Operator{0, gojq.OpPipe, gojq.OpComma, gojq.OpAnd, gojq.OpOr, gojq.OpAlt}
		return !slices.Contains(unguarded, node.Op)
	case *gojq.Term:
		return node.Index != nil || len(node.SuffixList) > 0
	case *gojq.Suffix:
		return true
	}
	return false
}

// mayEvadeChecks reports whether an unknown field may hold a part of the tree that walk cannot
// reach, or a name that checkAllowed would refuse.
func mayEvadeChecks(field reflect.Value) bool {
	if field.Kind() == reflect.String {
		name := field.String()
		isInternal := strings.HasPrefix(name, "_") || strings.HasPrefix(name, "$__")
		return isInternal || isForbidden(name)
	}
	isScalar := field.Kind() == reflect.Bool || field.CanInt() || field.CanUint()
	return !isScalar && !field.CanInterface()
}

// parseKnown returns the syntax tree of text, or nil if text is invalid or has unknown syntax.
func parseKnown(text string) *gojq.Query {
	q, err := gojq.Parse(text)
	if err != nil || knownSyntax.findUnknown(q).isPresent {
		return nil
	}
	return q
}
