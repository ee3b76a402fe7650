//width:any

package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"rpp-node/prover/system/weakness"
)

// Rule marks findings as intended. A negative table or index stands for all.
type Rule struct {
	Code         Code
	Table, Index int
	// A list that is not empty replaces the single table or index.
	tables, indexes ranges
}

// ParseCode refuses a text that is neither a code nor the name of a weakness.
func ParseCode(text string) (Code, error) {
	if slices.Contains(Codes(), Code(text)) || slices.Contains(weakness.Names(), weakness.Name(text)) {
		return Code(text), nil
	}
	return "", fmt.Errorf("no finding has the code %q; docs/reference/circuit-checks.md lists the codes", text)
}

// ParseRule reads CODE, CODE:TABLES or CODE:TABLES:INDEXES. The tables and the indexes are lists of numbers and ranges, such as 0-511,600.
func ParseRule(text string) (Rule, error) {
	parts := strings.Split(strings.TrimSpace(text), ":")
	code, err := ParseCode(parts[0])
	if err != nil {
		return Rule{}, err
	}
	var lists [2]ranges
	for i, part := range parts[1:] {
		list, ok := parseRanges(part)
		if !ok || i >= len(lists) {
			return Rule{}, fmt.Errorf("%q must be CODE, CODE:TABLE or CODE:TABLE:INDEX, "+
				"where the table and the index are numbers from 0, or lists of numbers and rising ranges such as 0-511,600", text)
		}
		lists[i] = list
	}
	return Rule{Code: code, Table: -1, Index: -1, tables: lists[0], indexes: lists[1]}, nil
}

// ParseRules reads rules that are separated by commas. A number after a comma continues the list of the previous rule.
func ParseRules(text string) ([]Rule, error) {
	var texts [][]string
	for piece := range strings.SplitSeq(text, ",") {
		piece = strings.TrimSpace(piece)
		if last := len(texts) - 1; last >= 0 && strings.IndexAny(piece, "0123456789") == 0 {
			texts[last] = append(texts[last], piece)
		} else {
			texts = append(texts, []string{piece})
		}
	}
	var rules []Rule
	for _, pieces := range texts {
		rule, err := ParseRule(strings.Join(pieces, ","))
		if err != nil {
			return nil, err
		}
		rules = append(rules, rule)
	}
	return rules, nil
}

// FormatRule returns the text of the rule that covers exactly some rising indexes of a table.
func FormatRule(code Code, table int, indexes []int) string {
	return fmt.Sprintf("%s:%d:%s", code, table, formatRanges(indexes))
}

// Matches reports whether the rule covers a finding at a place.
func (r Rule) Matches(code Code, at Place) bool {
	return r.Code == code && r.tables.selects(r.Table, at.Table) && r.indexes.selects(r.Index, at.Index)
}

// ranges is a set of numbers. Its ranges include both ends, rise, and do not overlap.
type ranges []numberRange

type numberRange struct{ first, last int }

func parseRanges(text string) (list ranges, ok bool) {
	var given ranges
	for item := range strings.SplitSeq(text, ",") {
		firstText, lastText, isRange := strings.Cut(item, "-")
		if !isRange {
			lastText = firstText
		}
		first, firstErr := strconv.Atoi(firstText)
		last, lastErr := strconv.Atoi(lastText)
		if firstErr != nil || lastErr != nil || last < first {
			return nil, false
		}
		given = append(given, numberRange{first, last})
	}
	slices.SortFunc(given, func(a, b numberRange) int { return a.first - b.first })
	for _, r := range given {
		list = list.with(r)
	}
	return list, true
}

// with adds a range that does not begin before any range of the list.
func (list ranges) with(r numberRange) ranges {
	if end := len(list) - 1; end >= 0 && r.first-1 <= list[end].last {
		list[end].last = max(list[end].last, r.last)
		return list
	}
	return append(list, r)
}

// selects reports whether the list has a number. An empty list stands for a single number, or for all if that is negative.
func (list ranges) selects(single, number int) bool {
	if len(list) == 0 {
		return single < 0 || single == number
	}
	i, _ := slices.BinarySearchFunc(list, number, func(r numberRange, number int) int { return r.last - number })
	return i < len(list) && list[i].first <= number
}

// formatRanges writes rising numbers as a rule has them.
func formatRanges(numbers []int) string {
	var list ranges
	for _, number := range numbers {
		list = list.with(numberRange{number, number})
	}
	items := make([]string, len(list))
	for i, r := range list {
		items[i] = strconv.Itoa(r.first)
		if r.last > r.first {
			items[i] += "-" + strconv.Itoa(r.last)
		}
	}
	return strings.Join(items, ",")
}
