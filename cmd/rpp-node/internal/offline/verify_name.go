package offline

import (
	"cmp"
	"fmt"
	"io"
	"regexp"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/plaintext"
)

// fileEnding matches the ending of a file name, such as .proof, but not the end of a name such as mine-1.5.
var fileEnding = regexp.MustCompile(`\.\pL[^./]*$`)

// ExpandArgument sets the flags that a NAME stands for. Whoever supplies a proof file may also supply the files beside it,
// so an argument is never a NAME if it is a file, or if it has the ending of a file that could be missing.
func (c *VerifyCmd) ExpandArgument(ctx *kong.Context) error {
	name := ResolveName(c.Proof)
	if c.Proof == "" || name.IsFile || fileEnding.MatchString(c.Proof) {
		return nil
	}
	if !cli.NamesFile(name.Stem+".proof") && !cli.NamesFile(name.Circuit) {
		return nil
	}
	c.Proof = name.Stem + ".proof"
	if name.HasFiles || c.Circuit != "" {
		cli.DefaultFlag(ctx, "circuit", name.Circuit)
		cli.DefaultFlag(ctx, "statement", name.Statement)
	}
	return nil
}

// refuseAmbiguity refuses an argument that is both a file and a NAME. Either of them may come from the proof's sender,
// so no choice is safe unless the flags say what must be proved.
func (c *VerifyCmd) refuseAmbiguity() error {
	name := ResolveName(c.Proof)
	isName := name.HasFiles || cli.NamesFile(name.Stem+".proof")
	if !name.IsFile || !isName || c.Circuit != "" {
		return nil
	}
	return fmt.Errorf("%w: nothing was verified, because %s is both a file and the NAME of other files; rename the file to verify it, or %s",
		exit.ErrRejected, plaintext.Quote(c.Proof), c.howToVerifyName())
}

// warnOfUnreadCircuit is for a built-in proof that lies where the proof of a user's circuit is expected.
func (c *VerifyCmd) warnOfUnreadCircuit(w io.Writer) {
	if own := ResolveName(withoutEnding(c.Proof)).Circuit; c.Circuit == "" && cli.NamesFile(own) {
		fmt.Fprintf(w, "warning: %s is a proof of a built-in circuit, and says nothing about %s\n", plaintext.Quote(c.Proof), plaintext.Quote(own))
	}
}

// howToVerifyName spells out the command that the argument would stand for if it were a NAME.
func (c *VerifyCmd) howToVerifyName() string {
	command, files := "rpp-node verify "+cli.ShellQuote(c.Proof+".proof"), ResolveName(c.Proof)
	if c.Circuit == "" && !files.HasFiles {
		return "run: " + command
	}
	return fmt.Sprintf("if the circuit and the statement are your own files, run: %s --circuit %s --statement %s",
		command, cli.ShellQuote(cmp.Or(c.Circuit, files.Circuit)), cli.ShellQuote(cmp.Or(c.Statement, files.Statement)))
}
