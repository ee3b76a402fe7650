package main

import (
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/platform/testenv"
)

// spellings has every long spelling that the reference of 0.8.0 lists, and arguments with which it is complete.
var spellings = []struct{ long, short, arguments string }{
	{"validator proofs submit", "submit", "mine --detach"},
	{"validator proofs get", "jobs show --verbose", "list"},
	{"validator proofs list", "jobs list", "--state queued"},
	{"validator proofs watch", "jobs watch", "1"},
	{"validator proofs fetch", "jobs fetch", "1 -o out"},
	{"validator proofs cancel", "jobs cancel", "-- -key"},
	{"validator proofs delete", "jobs delete", "--fetched"},
	{"validator circuits register", "circuits register", "mine --name list"},
	{"validator circuits list", "circuits registered", "--json"},
	{"validator circuits show", "circuits show", "list"},
	{"validator circuits remove", "circuits remove", "mine"},
	{"cluster status", "status --verbose", "--json"},
	{"cluster tenants list", "tenants list", ""},
	{"cluster tenants show", "tenants show", "cluster"},
	{"cluster tenants set", "tenants set", "acme --weight 3"},
	{"cluster tenants suspend", "tenants suspend", "acme --reason unpaid"},
	{"cluster tenants resume", "tenants resume", "acme"},
	{"cluster tenants cancel", "tenants cancel", "acme"},
	{"cluster tenants usage", "tenants usage", "--csv"},
	{"cluster token create", "tokens create", "validator --tenant token"},
	{"cluster token list", "tokens list", "--data a"},
	{"cluster token revoke", "tokens revoke", "0123abcd"},
	{"cluster circuits enable", "circuits enable", "--floor 90"},
	{"cluster circuits disable", "circuits disable", ""},
}

// parseLine parses a command line as the program does.
func parseLine(t *testing.T, line string) (*commands, *kong.Context) {
	t.Helper()
	var c commands
	args, options := prepareLine(strings.Fields(line))
	parser, err := newLineParser(&c, args, &cli.Env{Out: io.Discard, Err: io.Discard}, func(int) {}, options...)
	if err != nil {
		t.Fatal(err)
	}
	ctx, err := parser.Parse(args)
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return &c, ctx
}

// The same command with the same values of all flags and arguments does the same.
func TestLongSpellingsDoWhatTheShortOnesDo(t *testing.T) {
	for _, s := range spellings {
		want, wanted := parseLine(t, s.short+" --log-level info --device cpu-portable "+s.arguments)
		first, others, _ := strings.Cut(s.long, " ")
		for _, line := range []string{
			s.long + " --log-level info --device cpu-portable",
			"--log-level info " + first + " --device cpu-portable " + others,
			first + " --log-level=info " + strings.Replace(others+" ", " ", " --device cpu-portable ", 1),
		} {
			got, ctx := parseLine(t, line+" "+s.arguments)
			if ctx.Command() != wanted.Command() || !reflect.DeepEqual(got, want) {
				t.Errorf("'%s %s' differs from '%s'", line, s.arguments, s.short)
			}
			var warnings strings.Builder
			if err := (&cli.Env{Err: &warnings}).CheckFlagEffects(ctx); err != nil || warnings.Len() > 0 {
				t.Errorf("'%s %s': %v %s", line, s.arguments, err, &warnings)
			}
		}
	}
}

func TestLongSpellingsHaveTheHelpOfTheShortOnes(t *testing.T) {
	testenv.Long(t)
	for _, s := range spellings {
		for _, form := range []string{"WORDS --help", "-h WORDS", "help WORDS", "man WORDS"} {
			want, _ := runLine(strings.Fields(strings.Replace(form, "WORDS", strings.TrimSuffix(s.short, " --verbose"), 1))...)
			got, code := runLine(strings.Fields(strings.Replace(form, "WORDS", s.long, 1))...)
			if code != exit.OK || got != want {
				t.Errorf("%s with '%s': exit %d:\n%s\nwant\n%s", form, s.long, code, got, want)
			}
		}
	}
}

func TestEachCommandIsShownOnce(t *testing.T) {
	shownAs := map[reflect.Type]string{}
	for _, c := range allCommands(t) {
		name := cli.CommandName(c)
		if other, found := shownAs[c.Target.Type()]; found {
			t.Errorf("'%s' and '%s' are one command", other, name)
		}
		shownAs[c.Target.Type()] = name
	}
}

// A long spelling is recognised only if the values of the flags before its words are known as such.
func TestGlobalValueFlagsAreListed(t *testing.T) {
	_, ctx := parseLine(t, "version")
	for _, f := range ctx.Model.Flags {
		if slices.Contains(cli.GlobalValueFlags, "--"+f.Name) == f.IsBool() {
			t.Errorf("cli.GlobalValueFlags is wrong about --%s", f.Name)
		}
	}
}

func TestEquivalentWords(t *testing.T) {
	for line, want := range map[string]string{
		"validator proofs show 1":          "jobs show",
		"validator proofs rm 1":            "jobs delete",
		"validator circuit ls":             "circuits registered",
		"validator circuits inspect mine":  "circuits show",
		"job get 1":                        "jobs show",
		"jobs remove 1":                    "jobs delete",
		"cluster tokens ls":                "tokens list",
		"validator histories delete h":     "validator histories remove",
		"validator vrf show":               "validator vrf inspect",
		"circuits get mine":                "circuits show",
		"circuits inspect show":            "circuits inspect",
		"cluster drain status":             "cluster drain",
		"prove mine --output p":            "prove",
		"capacity measure pruning --out t": "capacity measure",
	} {
		if _, ctx := parseLine(t, line); cli.CommandName(ctx.Selected()) != want {
			t.Errorf("%s: the command is %q, want %q", line, ctx.Command(), want)
		}
	}
}
