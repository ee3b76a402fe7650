package main

import (
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/platform/testenv"
)

// The empty value of every text flag is refused or gets a warning. An empty output file is always refused.
func TestNoEmptyFlagIsSilent(t *testing.T) {
	parser, err := newParser(new(commands), &cli.Env{}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	count := 0
	for _, leaf := range parser.Model.Leaves(true) {
		for _, f := range leaf.Flags {
			if kind := f.Target.Type(); kind.Kind() != reflect.String && kind != reflect.TypeFor[[]string]() {
				continue
			}
			count++
			var said strings.Builder
			line := &kong.Context{Kong: parser, Path: []*kong.Path{{Command: leaf, Flags: leaf.Flags}, {Flag: f}}}
			err := (&cli.Env{Out: io.Discard, Err: &said}).CheckFlagEffects(line)
			if err == nil && (f.Tag.Type == "output" || !strings.Contains(said.String(), "--"+f.Name+" is empty")) {
				t.Errorf("%s --%s '': %q", leaf.Path(), f.Name, said.String())
			}
		}
	}
	if count < 200 {
		t.Errorf("only %d flags were found", count)
	}
}

func TestFlagsWithoutEffectGetAWarning(t *testing.T) {
	testenv.Long(t)
	for line, want := range map[string]string{
		"submit --witness w --bare":                          "--bare has no effect without --out",
		"submit --witness w --bare -o p":                     "",
		"validator proofs verify p --circuit c --as me":      "--as has no effect with --circuit",
		"validator health --api a:1":                         "--api has no effect without --as",
		"validator health --http a:1 --as me":                "--http has no effect with --as",
		"jobs list --as me --data d":                         "--data has no effect while --as",
		"renew --as me --data d":                             "",
		"cluster dual-control approve 1 --passphrase-file f": "--passphrase-file has no effect without --root",
		"keys list --keys k --as me":                         "--keys has no effect with --cluster",
		"keys list --timeout 1s":                             "--timeout has no effect without --cluster",
		"keys verify --manifest m --json":                    "--json has no effect with --manifest",
		"root show r --passphrase-file f":                    "--passphrase-file has no effect without --check",
		"root sign r --directly --api a:1":                   "--api has no effect with --directly",
		"root replace r -o n --directly --api a:1":           "--api has no effect with --directly",
		"audit verify --export e --node a":                   "--node has no effect with --export",
		"demo --local --stay":                                "--stay has no effect with --local",
		"prove --witness w -o p --frugal --log-shards 1":     "--log-shards has no effect with --frugal",
		"verify p --vk k --keys d":                           "--keys has no effect with --vk",
		"pipe --api a:1":                                     "--api has no effect without --as",
		"bench --frugal --log-shards 1":                      "--log-shards has no effect with --frugal",
		"bench compare --base b --dft recursive-dft":         "--dft has no effect without --upstream",
		"cluster transfer ":                                  "<node> is empty",
	} {
		_, ctx, err := parsed(t, strings.Split(line, " ")...)
		var said strings.Builder
		if err == nil {
			err = (&cli.Env{Err: &said}).CheckFlagEffects(ctx)
		}
		if err != nil || !strings.Contains(said.String(), want) || want == "" && said.Len() > 0 {
			t.Errorf("%s: %v, %q, want %q", line, err, said.String(), want)
		}
	}
}
