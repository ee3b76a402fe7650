package offline

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"sync"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system/soundness"
	"rpp-node/store/keydir"
)

// VerifyCmd verifies a proof file.
type VerifyCmd struct {
	Proof      string   `arg:"" help:"Proof file, bundle or aggregate to verify. Or a NAME without an ending, which stands for NAME.proof, NAME.circuit and NAME.statement." type:"path"`
	VK         string   `name:"vk" help:"Verifying key file that the proof must match. The key is accepted only if this software derives the same key from its own circuit. Default: derive the key." type:"path"`
	ChainID    uint64   `name:"chain-id" help:"ID of the chain that the proof must be bound to. Default: 0, which is for development." default:"0"`
	Keys       string   `help:"Directory with stored verifying keys. Default: derive the key from the circuit." env:"RPP_KEYS" type:"path"`
	Profile    string   `help:"Profile (set of proof parameters) that the proof must use. Naming a development profile (fast or bench) also accepts its low security. Default: any profile that meets --security-floor."`
	Floor      *float64 `name:"security-floor" placeholder:"100" help:"Minimum proven bits of security; a weaker proof is rejected. Default: 100, or no minimum if --profile names a development profile."`
	MinVersion uint32   `name:"min-version" placeholder:"N" help:"Accept a superseded circuit version from N on, also inside a bundle, although it can prove a false statement. Default: reject every superseded version."`
	ItemsFlags
	JSON    bool `help:"Print the result as JSON."`
	Verbose bool `help:"Also show the fingerprint, the protocol and the table of soundness bounds."`

	Circuit   string `help:"Definition file of your own circuit. Use it to verify a proof of that circuit: a bare Plonky3 proof, or the proof file of a cluster." type:"path"`
	Statement string `help:"With --circuit: the statement file, which contains the public values and the table heights." type:"path"`
	cli.WeaknessFlags
}

// howToVerifyOwn is the remedy for a proof of a user's circuit that is given as a file, without its circuit.
const howToVerifyOwn = "add --circuit and --statement, or run 'rpp-node verify NAME' if NAME.circuit and NAME.statement are your own files"

func (c *VerifyCmd) Help() string {
	return "A proof shows only that its statement holds for its circuit, so use your own copies of both files. " +
		"If the argument is a file, the command reads no circuit or statement except those that the flags name. " +
		"Without those flags, it refuses an argument that is both a file and a NAME.\n\n" +
		"Examples:\n  rpp-node verify mine\n  rpp-node verify block.proof\n  rpp-node verify block.proof --vk pruning.vk --chain-id 7 --json\n" +
		"  rpp-node verify block.bundle --chain-id 7\n" +
		"  rpp-node verify history.aggregate --chain-id 7 --items items\n" +
		"  rpp-node verify mine.proof --circuit mine.circuit --statement mine.statement --security-floor 60"
}

// verifyResult is what the command prints.
type verifyResult struct {
	Verdict     string           `json:"verdict"`
	Family      string           `json:"family"`
	Variant     string           `json:"variant"`
	Version     uint32           `json:"version"`            // of the circuit
	Weakness    string           `json:"weakness,omitempty"` // of a superseded version
	Profile     string           `json:"profile"`
	Hash        string           `json:"hash"`
	ChainID     uint64           `json:"chain_id"`
	Fingerprint string           `json:"fingerprint"`
	Publics     [][]uint32       `json:"public_values"`
	Statement   []circuit.Value  `json:"statement"`
	ProofBytes  int              `json:"proof_bytes"`
	VerifyMS    float64          `json:"verify_ms"`
	Soundness   soundness.Report `json:"soundness"`
}

// key finds the verifying key that the file must be judged by. Where it comes from does not
// matter: family.Begin compares it with what this release derives.
func (c *VerifyCmd) key(own *derive.Keeper, f *container.File) (*key.Verifying, error) {
	if c.VK != "" {
		b, err := fileio.Read(c.VK, 2*key.MaxBytes)
		if err != nil {
			return nil, err
		}
		if e, err := keydir.Unwrap(b); err == nil { // a file of the key directory
			b = e.Blob
		}
		vk, err := key.Decode(b)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.VK, err)
		}
		return vk, nil
	}
	vk, err := own.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint)
	if err != nil || c.Keys == "" {
		return vk, err
	}
	return vk, c.keep(vk)
}

// keep stores the key in the key directory, for whoever works there next.
func (c *VerifyCmd) keep(vk *key.Verifying) error {
	dev, err := cli.CPU(0)
	if err != nil {
		return err
	}
	v, err := circuit.Find(vk.Family, vk.Variant, vk.Version)
	if err != nil {
		return err
	}
	d, err := keycmd.OpenDir(c.Keys)
	if err != nil {
		return err
	}
	_, _, err = d.Verifying(v, vk.Profile, vk.Hash, dev)
	return err
}

func (c *VerifyCmd) Run(e *cli.Env, ctx *kong.Context) error {
	if err := c.refuseAmbiguity(); err != nil {
		return err
	}
	err := c.verify(e, ctx)
	if err == nil {
		c.warnOfUnreadCircuit(e.Err)
	}
	if errors.Is(err, fs.ErrNotExist) && !cli.NamesFile(c.Proof) && cli.NamesFile(c.Proof+".proof") {
		return fmt.Errorf("%w; an argument with an ending is always a file, so %s", err, c.howToVerifyName())
	}
	return err
}

func (c *VerifyCmd) verify(e *cli.Env, ctx *kong.Context) error {
	if c.Circuit == "" {
		if err := cli.RefuseFlags(ctx, "this flag needs --circuit", "statement", "accept-weakness"); err != nil {
			return err
		}
		return c.verifyFamily(e, ctx)
	}
	familyFlags := cli.RefuseFlags(ctx, "this flag is for the built-in families and cannot be used with --circuit", "vk", "chain-id", "keys", "profile", "min-version", "items", "all-items", "accept-unseen-leaves")
	if err := cmp.Or(familyFlags, cli.RequireFlags(ctx, "statement")); err != nil {
		return err
	}
	return c.verifyCircuit(e)
}

func (c *VerifyCmd) verifyFamily(e *cli.Env, ctx *kong.Context) error {
	in, err := fileio.Open(c.Proof)
	if err != nil {
		return err
	}
	defer in.Close()
	if aggregate.Is(in.Head) {
		return c.verifyAggregate(e, ctx, in)
	}
	if err := cli.RefuseFlags(ctx, "this flag needs an aggregate", "items", "all-items", "accept-unseen-leaves"); err != nil {
		return err
	}
	if bundle.Is(in.Head) {
		return c.verifyBundle(e, in.Reader)
	}
	b, err := in.ReadAll(container.MaxRegisteredBytes)
	if err != nil {
		return err
	}
	f, err := container.Decode(b)
	if err == nil && f.IsRegistered() {
		return NeedsCircuit(c.Proof, f)
	}
	if err != nil && !bytes.HasPrefix(b, []byte("RPP")) { // Unlike the files of this program, a bare proof has no magic.
		err = fmt.Errorf("%w; for a proof of your own circuit, %s", err, howToVerifyOwn)
	}
	if err == nil {
		err = bundle.Alone(bundle.Of(f))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", c.Proof, err)
	}
	r, err := c.check(e, new(derive.Keeper), f)
	if err != nil {
		return err
	}
	WarnSuperseded(e.Err, c.Proof, r.Version, r.Weakness)
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	fmt.Fprintf(e.Out, "verified %s/%s %s, %s tree, chain %d: %.1f ms, %d bytes\ncircuit version %s\n", r.Family, r.Variant, r.Profile, r.Hash, r.ChainID, r.VerifyMS, r.ProofBytes, DescribeVersion(r.Family, r.Variant, r.Version))
	if err := PrintStatement(e.Out, r.Statement); err != nil {
		return err
	}
	if c.Verbose {
		fmt.Fprintf(e.Out, "Fingerprint: %s\n", r.Fingerprint)
	}
	return printSecurity(e.Out, r.Soundness, false, c.Verbose)
}

// check verifies one proof.
func (c *VerifyCmd) check(e *cli.Env, own *derive.Keeper, f *container.File) (*verifyResult, error) {
	vk, err := c.key(own, f)
	if errors.Is(err, circuit.ErrUnknown) || errors.Is(err, key.ErrMismatch) {
		return nil, fmt.Errorf("%w: %s: %w", exit.ErrRejected, c.Proof, err)
	}
	if err != nil {
		return nil, err
	}
	// The file's words about itself only choose the key; from here on the key decides.
	switch fp := vk.Fingerprint(); {
	case vk.Family != f.Family || vk.Variant != f.Variant:
		return nil, fmt.Errorf("%w: the proof is for %s/%s, but the key is for %s/%s", exit.ErrRejected, f.Family, f.Variant, vk.Family, vk.Variant)
	case fp != f.Fingerprint:
		return nil, fmt.Errorf("%w: the proof requires key %x, but this key is %s; fetch or derive the key of the software version that made the proof", exit.ErrRejected, f.Fingerprint, fp)
	case f.Field != vk.Field || f.Profile != vk.Profile.Name || f.Hash != vk.Hash.String():
		// The field decides how the public values were read; none may be a label only.
		return nil, fmt.Errorf("%w: the proof has %s, %s, %s, but its key has %s, %s, %s", exit.ErrRejected, f.Field, f.Profile, f.Hash, vk.Field, vk.Profile.Name, vk.Hash)
	case c.Profile != "" && c.Profile != f.Profile:
		return nil, fmt.Errorf("%w: the proof has profile %s, expected %s (--profile)", exit.ErrRejected, f.Profile, c.Profile)
	case f.ChainID != c.ChainID:
		return nil, fmt.Errorf("%w: the proof is bound to chain %d, expected %d (--chain-id)", exit.ErrRejected, f.ChainID, c.ChainID)
	}
	j, err := family.Begin(vk, c.ChainID, f.LogHeights, SecurityFloor(c.Floor, c.Profile))
	var below *soundness.BelowFloorError
	if errors.As(err, &below) {
		return nil, fmt.Errorf("%w: %w, or --profile %s", exit.ErrRejected, lowerFloor(err), f.Profile)
	}
	if err != nil {
		return nil, err
	}
	if err := family.CheckMinVersion(vk, c.MinVersion); err != nil {
		return nil, err
	}
	start := time.Now()
	if err := j.Verify(f.Publics, f.Proof); err != nil {
		return nil, err
	}
	r := verifyResult{
		Verdict: "verified", Family: f.Family, Variant: f.Variant, Version: vk.Version, Profile: vk.Profile.Name, Hash: vk.Hash.String(), ChainID: f.ChainID,
		Fingerprint: vk.Fingerprint().String(), ProofBytes: len(f.Proof), VerifyMS: output.MillisSince(start), Soundness: j.Report,
	}
	e.Log.Info("verified", "family", r.Family, "variant", r.Variant, "profile", r.Profile, "hash", r.Hash, "chain_id", r.ChainID,
		"fingerprint", r.Fingerprint, "ms", r.VerifyMS, "bytes", r.ProofBytes)
	r.Publics = canonical(field.ByName(f.Field), f.Publics)
	v, err := circuit.Find(vk.Family, vk.Variant, vk.Version)
	if err != nil {
		return nil, err
	}
	r.Weakness = v.Weakness
	r.Statement, err = v.Values(f.Publics)
	return &r, err
}

// canonical returns public values as the integers that they stand for.
func canonical(base *field.Field, publics [][]field.Elem) (out [][]uint32) {
	for _, p := range publics {
		list := []uint32{}
		for _, x := range p {
			list = append(list, base.Uint(x))
		}
		out = append(out, list)
	}
	return out
}

// fileEnding matches the ending of a file name, such as .proof, but not the end of a name such as mine-1.5.
var fileEnding = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\.\pL[^./]*$`)
})

// ExpandArgument sets the flags that a NAME stands for. Whoever supplies a proof file may also supply the files beside it,
// so an argument is never a NAME if it is a file, or if it has the ending of a file that could be missing.
func (c *VerifyCmd) ExpandArgument(ctx *kong.Context) error {
	name := ResolveName(c.Proof)
	if c.Proof == "" || name.IsFile || fileEnding().MatchString(c.Proof) {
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
