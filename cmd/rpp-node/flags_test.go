package main

import (
	"bytes"
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// parsed parses a command line into what the program would see.
func parsed(t *testing.T, args ...string) (*commands, *kong.Context, error) {
	t.Helper()
	var c commands
	var out bytes.Buffer
	parser, err := newParser(&c, &cli.Env{Out: &out, Err: &out}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	ctx, err := parser.Parse(args)
	return &c, ctx, err
}

// Every number of every command is decimal, and says so if it is not; every duration has a
// unit; neither is negative where that has no meaning.
func TestEveryNumberIsDecimal(t *testing.T) {
	c, _, err := parsed(t, "prove", "--family", "f", "--witness", "w", "-o", "o", "--chain-id", "010", "--threads", "08", "--log-shards", " 1 ")
	if err != nil || c.Prove.ChainID != 10 || c.Prove.Threads != 8 || c.Prove.Shards != 1 {
		t.Errorf("%v, %+v", err, c.Prove)
	}
	var out bytes.Buffer
	parser, err := newParser(c, &cli.Env{Out: &out, Err: &out}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	numbers, durations := 0, 0
	for _, leaf := range parser.Model.Leaves(false) {
		for _, v := range slices.Concat(leaf.Positional, flagValues(leaf)) {
			kind := v.Target.Type()
			for kind.Kind() == reflect.Pointer || kind.Kind() == reflect.Slice {
				kind = kind.Elem()
			}
			set := func(text string) (any, error) {
				to := reflect.New(v.Target.Type()).Elem()
				err := v.Parse(kong.ScanAsType(kong.FlagValueToken, text), to)
				for to.Kind() == reflect.Pointer && !to.IsNil() {
					to = to.Elem()
				}
				return to.Interface(), err
			}
			if _, ok := reflect.New(kind).Interface().(encoding.TextUnmarshaler); ok {
				continue
			}
			switch {
			case kind == reflect.TypeFor[time.Duration]():
				durations++
				for _, text := range []string{"3600", "-5s", "1 week"} {
					if got, err := set(text); err == nil {
						t.Errorf("%s %s: %q is taken for %v", leaf.Path(), v.Name, text, got)
					}
				}
			case kind.Kind() >= reflect.Int && kind.Kind() <= reflect.Uint64:
				numbers++
				if got, err := set("010"); err != nil || strings.Trim(fmt.Sprint(got), "[]") != "10" {
					t.Errorf("%s %s: 010 is %v, %v, want 10", leaf.Path(), v.Name, got, err)
				}
				for _, text := range []string{"0x10", "0o17", "0b1", "1_000", "1e3", "ten", "1.5", "99999999999999999999"} {
					if got, err := set(text); err == nil || !strings.Contains(err.Error(), "expected only decimal digits") && !strings.Contains(err.Error(), "the maximum is ") {
						t.Errorf("%s %s: %q is taken for %v, %v", leaf.Path(), v.Name, text, got, err)
					}
				}
				if got, err := set("-1"); (err == nil) != v.Tag.Has("signed") {
					t.Errorf("%s %s: -1 is taken for %v, %v", leaf.Path(), v.Name, got, err)
				}
			}
		}
	}
	if numbers < 30 || durations < 10 {
		t.Errorf("%d numbers and %d durations found", numbers, durations)
	}
}

func flagValues(at *kong.Node) (values []*kong.Value) {
	for _, group := range at.AllFlags(false) {
		for _, f := range group {
			values = append(values, f.Value)
		}
	}
	return values
}

// What names a file or a directory is marked as a path, so that ~ is the home directory and
// shells complete it.
func TestEveryPathIsMarked(t *testing.T) {
	t.Setenv("HOME", "/homes/ann")
	var c commands
	parser, err := newParser(&c, &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	paths := 0
	for _, leaf := range parser.Model.Leaves(true) {
		for _, v := range slices.Concat(leaf.Positional, flagValues(leaf)) {
			if v.Target.Kind() != reflect.String {
				continue
			}
			marked := v.Tag.Type == "path" || v.Tag.Type == "output"
			about, _, _ := strings.Cut(strings.ToLower(v.Help)+" ", ". ") // what it is stands first
			named := slices.Contains([]string{"DIR", "FILE", "PATH"}, v.Tag.PlaceHolder) || strings.Contains(about, " file") && !strings.Contains(about, "files") || strings.HasSuffix(about, "directory")
			if named && !marked {
				t.Errorf(`%s %s (%s): no type:"path"`, leaf.Path(), v.Name, v.Help)
			}
			if !marked {
				continue
			}
			paths++
			for typed, want := range map[string]string{
				"~/my dir": "/homes/ann/my dir", "~": "/homes/ann", "-": "-", "./~": "./~", "a/../b": "a/../b", "~x": "~x", "a\r\n": "a",
			} {
				to := reflect.New(v.Target.Type()).Elem()
				if err := v.Parse(kong.ScanAsType(kong.FlagValueToken, typed), to); err != nil || to.String() != want {
					t.Errorf("%s %s: %q is %q, %v, want %q", leaf.Path(), v.Name, typed, to.String(), err, want)
				}
			}
		}
	}
	if paths < 50 {
		t.Errorf("%d paths found", paths)
	}
}

// The help and the message name the one limit, in the unit that was typed.
func TestTokenLifetime(t *testing.T) {
	c, _, err := parsed(t, "tokens", "create", "auditor", "--ttl", "169h")
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Tokens.Create.Run(nil); err == nil || err.Error() != "--ttl: 169h is too long; the maximum is 24h" {
		t.Errorf("%v", err)
	}
	_, ctx, err := parsed(t, "tokens", "create", "auditor", "--ttl", output.Duration(api.TokenLifetimeMax))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range ctx.Flags() {
		if f.Name == "ttl" && !strings.Contains(f.Help, "at most "+output.Duration(api.TokenLifetimeMax)) {
			t.Errorf("--ttl: %s", f.Help)
		}
	}
}
