//width:31

package registered

import "rpp-node/prover/verifier"

func jobStatement(st *verifier.Statement) *verifier.Statement { return st }
