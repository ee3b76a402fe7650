// Package typecheck checks packages from their sources. If packages.Load did this, it would either compile every
// dependency or check the function bodies of every dependency.
package typecheck
