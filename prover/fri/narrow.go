//width:31

package fri

import (
	"rpp-node/prover/field"
)

// The generic types for the element type field.E, which holds the extensions of degree 4 and 5.
type (
	Opening  = OpeningOf[field.E]
	Mat      = MatOf[field.E]
	Round    = RoundOf[field.E]
	Verifier = VerifierOf[field.E]
	Folder   = FolderOf[field.E]
	Messages = MessagesOf[field.E]
)

// NewFolder is NewFolderOf for field.E.
func NewFolder(x *field.Ext, logHeight, logArity int, beta field.E) *Folder {
	return NewFolderOf(field.Over[field.E](x), logHeight, logArity, beta)
}
