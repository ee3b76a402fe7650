package cli

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/platform/plaintext"
)

// An ID or a digest has IDDigits hexadecimal digits. A user types at least IDDigitsLeast digits of an ID.
const IDDigits, IDDigitsLeast = 64, 8

// CleanID removes what copying may have added to an ID. It converts a whole ID in base64, as the API's JSON has it, to hexadecimal.
func CleanID(typed string) string {
	if id, err := base64.StdEncoding.DecodeString(strings.TrimSpace(typed)); err == nil && len(id) == IDDigits/2 {
		return hex.EncodeToString(id)
	}
	return strings.ToLower(strings.Trim(strings.TrimSpace(typed), ".…"))
}

// BeginsID reports whether a cleaned text is an ID, or enough of its first digits.
func BeginsID(digits string) bool {
	return len(digits) >= IDDigitsLeast && len(digits) <= IDDigits && strings.Trim(digits, "0123456789abcdef") == ""
}

// IsShortID reports whether a typed text can be the first digits of an ID, but is not a whole ID.
func IsShortID(typed string) bool {
	digits := CleanID(typed)
	return BeginsID(digits) && len(digits) < IDDigits
}

// decodeIDs is the parser of the tag type:"id", for a string or a list of strings.
func decodeIDs(ctx *kong.DecodeContext, to reflect.Value) error {
	for {
		var text string
		if err := ctx.Scan.PopValueInto("value", &text); err != nil {
			return err
		}
		if to.Kind() == reflect.String {
			to.SetString(cleanIDOrName(text))
			return nil
		}
		to.Set(reflect.Append(to, reflect.ValueOf(cleanIDOrName(text))))
		if !ctx.Scan.Peek().IsValue() {
			return nil
		}
	}
}

// cleanIDOrName cleans an ID or a digest, and only trims any other text.
func cleanIDOrName(text string) string {
	if digits := CleanID(text); BeginsID(digits) {
		return digits
	}
	return strings.TrimSpace(text)
}

// CleanIDs cleans each of the IDs in place, and refuses a text that is not the beginning of an ID. The error calls
// the IDs' subject what.
func CleanIDs(what string, typed []string) error {
	for i := range typed {
		typed[i] = CleanID(typed[i])
		if !BeginsID(typed[i]) {
			return exit.UsageError(fmt.Errorf("%s %s: the ID must have %d hexadecimal digits, or at least the first %d; the subcommand 'list' shows the IDs", what, plaintext.Quote(typed[i]), IDDigits, IDDigitsLeast))
		}
	}
	return nil
}

// CompleteID returns the only one of the IDs that starts with the digits. The list may repeat an ID. If there is no
// such ID, the error has the code missing.
func CompleteID(what, digits string, ids [][]byte, missing fault.Code) (found []byte, err error) {
	for _, id := range ids {
		switch {
		case !strings.HasPrefix(hex.EncodeToString(id), digits):
		case found != nil && string(found) != string(id):
			return nil, exit.UsageError(fmt.Errorf("%s %s: several %[1]s IDs start with these digits, such as %[3]x and %x", what, digits, found, id))
		default:
			found = id
		}
	}
	if found == nil {
		return nil, fault.New(missing, "no %s ID starts with %s", what, digits)
	}
	return found, nil
}

// NamesMember reports whether a value with the tag type:"id" is the name of a member, its ID, or the beginning of that ID.
func NamesMember(typed, name, id string) bool {
	return typed == name || BeginsID(typed) && strings.HasPrefix(id, typed)
}
