// Package judge reads the licence files of a module. Command licences refuses what may not be
// compiled in; command release passes the texts on with what is. It owns no goroutine.
package judge
