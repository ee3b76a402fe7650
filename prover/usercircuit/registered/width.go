//width:31

package registered

import "rpp-node/prover/system/verifier"

func jobStatement(st *verifier.Statement) *verifier.Statement { return st }
