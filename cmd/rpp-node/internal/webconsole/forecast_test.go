package webconsole

import "testing"

func TestNotesAskForNoFlag(t *testing.T) {
	const command = "It is not measured. Prove another statement with 'rpp-node submit --max-workers 1'."
	for note, want := range map[string]string{
		"Traces arrive at 2.5 Gbit/s, which is the best case: state the real speed with --link.":   "Traces arrive at 2.5 Gbit/s, which is the best case.",
		"It is not measured. Run 'rpp-node capacity measure NAME', and pass that file to --rates.": "It is not measured.",
		command: command,
	} {
		if got := withoutFlags(note); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
