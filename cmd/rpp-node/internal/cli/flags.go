package cli

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/user"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/config"
	"rpp-node/prover/platform/plaintext"
)

// Mappers returns the parsers for flags, arguments and environment variables. Numbers are decimal
// even with leading zeros, durations need a unit, negative values need the tag signed, a
// leading ~/ in a path is expanded, and an ID is cleaned.
func Mappers() []kong.Option {
	options := []kong.Option{
		kong.TypeMapper(reflect.TypeFor[time.Duration](), mapper("duration", func(_ *kong.Value, text string, to reflect.Value) error {
			d, err := config.ParseDuration(text)
			to.SetInt(int64(d))
			return err
		})),
		kong.NamedMapper("path", mapper("path", setPath)),
		kong.NamedMapper("output", mapper("path", setPath)),
		kong.NamedMapper("id", kong.MapperFunc(decodeIDs)),
	}
	for _, k := range []reflect.Kind{reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64} {
		options = append(options, kong.KindMapper(k, mapper("number", setInt)))
	}
	for _, k := range []reflect.Kind{reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64} {
		options = append(options, kong.KindMapper(k, mapper("number", setUint)))
	}
	return options
}

// mapper makes a mapper of what sets one value from its text.
func mapper(what string, set func(v *kong.Value, text string, to reflect.Value) error) kong.Mapper {
	return kong.MapperFunc(func(ctx *kong.DecodeContext, to reflect.Value) error {
		var text string
		if err := ctx.Scan.PopValueInto(what, &text); err != nil {
			return err
		}
		return set(ctx.Value, text, to)
	})
}

// parseDecimal reads decimal digits, of which at most max may come.
func parseDecimal(text string, max uint64) (uint64, error) {
	digits := strings.TrimPrefix(strings.TrimSpace(text), "+")
	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return 0, fmt.Errorf("%s: expected only decimal digits, such as 1000", plaintext.Quote(text))
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || n > max {
		return 0, fmt.Errorf("%s: the maximum is %d", plaintext.Quote(text), max)
	}
	return n, nil
}

// notNegative refuses a minus sign.
func notNegative(text string) error {
	if strings.HasPrefix(strings.TrimSpace(text), "-") {
		return fmt.Errorf("%s: must not be negative", plaintext.Quote(text))
	}
	return nil
}

func setUint(_ *kong.Value, text string, to reflect.Value) error {
	if err := notNegative(text); err != nil {
		return err
	}
	n, err := parseDecimal(text, math.MaxUint64>>(64-to.Type().Bits()))
	to.SetUint(n)
	return err
}

func setInt(v *kong.Value, text string, to reflect.Value) error {
	digits, minus := text, false
	if v.Tag.Has("signed") {
		digits, minus = strings.CutPrefix(strings.TrimSpace(text), "-")
	}
	if err := notNegative(digits); err != nil {
		return err
	}
	n, err := parseDecimal(digits, math.MaxInt64>>(64-to.Type().Bits()))
	if minus {
		to.SetInt(-int64(n))
	} else {
		to.SetInt(int64(n))
	}
	return err
}

func setPath(_ *kong.Value, text string, to reflect.Value) error {
	path, err := ExpandHome(strings.TrimRight(text, "\r\n")) // the end of a line in a file that a variable was read from
	if to.Kind() == reflect.Slice {                          // a flag that can be repeated
		to.Set(reflect.Append(to, reflect.ValueOf(path)))
	} else {
		to.SetString(path)
	}
	return err
}

// ExpandHome replaces a leading ~ or ~user with the home directory. Shells do not expand it in
// --data=~/x or in a configuration file.
func ExpandHome(path string) (string, error) {
	rest, ok := strings.CutPrefix(path, "~")
	if !ok {
		return path, nil
	}
	name, rest, _ := strings.Cut(rest, string(os.PathSeparator))
	if name != "" {
		u, err := user.Lookup(name)
		if err != nil || u.HomeDir == "" {
			return path, nil // nobody's, as for shells
		}
		return filepath.Join(u.HomeDir, rest), nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", errors.New(`cannot expand "~" because HOME does not name a home directory: use the full path`)
	}
	return filepath.Join(home, rest), nil
}

// ShellQuote quotes a word for use in a suggested shell command.
func ShellQuote(word string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_@%+=:,./-"
	if word != "" && strings.Trim(word, plain) == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
