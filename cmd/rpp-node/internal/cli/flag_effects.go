package cli

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/exit"
)

// mustNotBeEmpty lists the flags that ask for an action, an output or a check, which an empty value would leave out. An
// entry is the name of a flag in every command, or a command followed by the name. The empty value of any other flag
// selects the default, which scripts use for optional settings, so it gives only a warning.
var mustNotBeEmpty = []string{
	"history", "onto", "loose", "pool", "revoke", "circuit", "statement", "traces", "seed-file",
	"out", "output", "upstream-out", "trace", "html", "items-out", "items-dir", "update", "all", "markdown", "cpuprofile", "memprofile",
	"vk", "items", "digest", "anchor", "export", "manifest", "root", "verify profile", "jobs cancel tenant",
}

// dependency says when the flags of a command have no effect: without one flag, or with another.
type dependency struct {
	command       string
	flags         []string
	without, with string
}

// ofCluster lists the flags that only a call to a cluster uses.
var ofCluster = []string{"as", "api", "data", "timeout"}

// dependencies lists the combinations that work, but in which a flag has no effect. A command refuses a combination that
// cannot do what its user means with RefuseFlags instead.
var dependencies = []dependency{
	{command: "submit", flags: []string{"bare"}, without: "out"},
	{command: "submit", flags: []string{"verbose"}, with: "aggregate"},
	{command: "validator proofs verify", flags: ofCluster, with: "circuit"},
	{command: "validator proofs verify", flags: []string{"verbose"}, without: "circuit"},
	{command: "validator health", flags: []string{"api"}, without: "as"},
	{command: "validator health", flags: []string{"http"}, with: "as"},
	{command: "cluster dual-control approve", flags: []string{"passphrase-file"}, without: "root"},
	{command: "keys list", flags: []string{"keys"}, with: "cluster"},
	{command: "keys list", flags: []string{"timeout"}, without: "cluster"},
	{command: "keys verify", flags: []string{"keys", "json"}, with: "manifest"},
	{command: "recover", flags: []string{"discard-later"}, without: "survivor"},
	{command: "root show", flags: []string{"passphrase-file"}, without: "check"},
	{command: "root sign", flags: []string{"as", "api", "timeout"}, with: "directly"},
	{command: "root replace", flags: []string{"as", "api", "timeout"}, with: "directly"},
	{command: "audit verify", flags: append([]string{"node"}, ofCluster...), with: "export"},
	{command: "diag profile", flags: []string{"duration"}, with: "heap"},
	{command: "demo", flags: []string{"jobs", "stay", "verbose"}, with: "local"},
	{command: "prove", flags: []string{"log-shards"}, with: "frugal"},
	{command: "verify", flags: []string{"keys"}, with: "vk"},
	{command: "pipe", flags: []string{"api"}, without: "as"},
	{command: "bench run", flags: []string{"log-shards"}, with: "frugal"},
	{command: "bench compare", flags: []string{"dft"}, without: "upstream"},
}

// dataBesideIdentity lists the commands that use --data even if --as names the identity.
var dataBesideIdentity = []string{"renew", "audit verify", "root sign", "root replace"}

// CheckFlagEffects refuses the flags on the command line whose empty value would change what the command does, and warns
// of the other flags that have no effect.
func (e *Env) CheckFlagEffects(ctx *kong.Context) error {
	if ctx.Selected() == nil || ctx.Selected().Hidden {
		return nil
	}
	command := CommandName(ctx.Selected())
	for _, step := range ctx.Path {
		switch f := step.Flag; {
		case step.Positional != nil && !step.Positional.Required && step.Positional.Target.Kind() == reflect.String && isBlank(step.Positional.Target):
			fmt.Fprintf(e.Err, "warning: the argument <%s> is empty, so the default applies\n", step.Positional.Name)
		case f == nil || step.Resolved || f.Target.Kind() == reflect.Bool && f.Target.IsZero():
		case !isBlank(f.Target):
			if why := whyNoEffect(ctx, command, f.Name); why != "" {
				e.WarnNoEffect(f.Name, why)
			}
		case slices.Contains(mustNotBeEmpty, f.Name) || slices.Contains(mustNotBeEmpty, command+" "+f.Name):
			return exit.UsageError(fmt.Errorf("--%s: the value is empty; give a value, or omit the flag", f.Name))
		default:
			fmt.Fprintf(e.Err, "warning: --%s is empty, so it counts as not given\n", f.Name)
		}
	}
	return nil
}

// WarnNoEffect warns that a flag has no effect. why continues the sentence.
func (e *Env) WarnNoEffect(flag, why string) {
	fmt.Fprintf(e.Err, "warning: --%s has no effect %s\n", flag, why)
}

// WarnFlags calls WarnNoEffect for each of the named flags that is on the command line.
func (e *Env) WarnFlags(ctx *kong.Context, why string, names ...string) {
	for _, name := range names {
		if HasFlag(ctx, name) {
			e.WarnNoEffect(name, why)
		}
	}
}

// whyNoEffect returns an empty string if the flag has an effect.
func whyNoEffect(ctx *kong.Context, command, flag string) string {
	for _, d := range dependencies {
		switch {
		case d.command != command || !slices.Contains(d.flags, flag):
		case d.without != "" && !isSet(ctx, d.without):
			return "without --" + d.without
		case isSet(ctx, d.with):
			return "with --" + d.with
		}
	}
	if flag == "verbose" && isSet(ctx, "json") {
		return "with --json"
	}
	if flag == "data" && isSet(ctx, "as") && !slices.Contains(dataBesideIdentity, command) {
		return "while --as or RPP_IDENTITY names the identity"
	}
	return ""
}

// isSet reports whether a flag has a value, which may come from the environment.
func isSet(ctx *kong.Context, name string) bool {
	return slices.ContainsFunc(ctx.Flags(), func(f *kong.Flag) bool { return f.Name == name && !f.Target.IsZero() })
}

// isBlank reports whether a value is an empty text, or a list that has nothing else.
func isBlank(v reflect.Value) bool {
	switch value := v.Interface().(type) {
	case string:
		return value == ""
	case []string:
		return strings.Join(value, "") == ""
	}
	return false
}
