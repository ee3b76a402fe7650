package cli

import (
	"os/user"
	"path/filepath"
	"testing"

	"rpp-node/prover/platform/testenv"
)

func TestQuoted(t *testing.T) {
	for word, want := range map[string]string{
		"a/b-1.toml": "a/b-1.toml", "my dir": "'my dir'", "it's": `'it'\''s'`, "": "''", "~/x": "'~/x'", "$HOME": "'$HOME'", "é": "'é'",
	} {
		if got := ShellQuote(word); got != want {
			t.Errorf("%q: %s, want %s", word, got, want)
		}
	}
}

// Another's home directory is the one that the system names.
func TestHomeOfOthers(t *testing.T) {
	me, err := user.Current()
	if err != nil || me.Username == "" || me.HomeDir == "" {
		testenv.SkipMissing(t, "the current user has no name or no home directory")
	}
	for typed, want := range map[string]string{
		"~" + me.Username: me.HomeDir, "~" + me.Username + "/a/b": filepath.Join(me.HomeDir, "a", "b"), "~nobody-of-that-name/a": "~nobody-of-that-name/a",
	} {
		if got, err := ExpandHome(typed); err != nil || got != want {
			t.Errorf("%q is %q, %v, want %q", typed, got, err, want)
		}
	}
}
