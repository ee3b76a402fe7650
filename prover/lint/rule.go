//width:any

package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Rule marks findings as intended. A negative table or index stands for all.
type Rule struct {
	Code         Code
	Table, Index int
}

// ParseCode refuses a text that is no code.
func ParseCode(text string) (Code, error) {
	if slices.Contains(Codes(), Code(text)) {
		return Code(text), nil
	}
	return "", fmt.Errorf("no finding has the code %q; docs/reference/circuit-checks.md lists the codes", text)
}

// ParseRule reads CODE, CODE:TABLE or CODE:TABLE:INDEX, where the table and the index are numbers.
func ParseRule(text string) (Rule, error) {
	parts := strings.Split(strings.TrimSpace(text), ":")
	code, err := ParseCode(parts[0])
	if err != nil {
		return Rule{}, err
	}
	numbers := []int{-1, -1}
	for i, part := range parts[1:] {
		number, err := strconv.Atoi(part)
		if err != nil || number < 0 || i >= len(numbers) {
			return Rule{}, fmt.Errorf("%q must be CODE, CODE:TABLE or CODE:TABLE:INDEX, where the table and the index are numbers from 0", text)
		}
		numbers[i] = number
	}
	return Rule{code, numbers[0], numbers[1]}, nil
}

// Matches reports whether the rule covers a finding at a place.
func (r Rule) Matches(code Code, at Place) bool {
	return r.Code == code && (r.Table < 0 || r.Table == at.Table) && (r.Index < 0 || r.Index == at.Index)
}
