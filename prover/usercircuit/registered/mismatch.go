//width:any

package registered

// MismatchError is the error for a cluster's proof file that names another circuit or statement.
type MismatchError struct {
	BuiltIn bool // the file is a proof of a built-in family
	Message string
}

func (e *MismatchError) Error() string { return e.Message }
