package api

import "net/http"

// Pages wraps the handler of the plain HTTP pages that share the port with the API. The wrapper refuses members that
// have lost their access, and limits concurrent requests, because a page such as the cluster's status costs the leader
// as much as a call does.
func (s *Server) Pages(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who := s.Identity(r.Context())
		if err := s.checkAccess(who); err != nil {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		permit, err := s.admission.acquire(classPage, who)
		if err != nil {
			refusePage(w, err)
			return
		}
		defer permit.release()
		pages.ServeHTTP(newResponseWriter(w, false), r) // Each piece of a large page has its own deadline.
	})
}

func refusePage(w http.ResponseWriter, err error) {
	w.Header().Set(headerRetryAfter, "1")
	http.Error(w, err.Error(), http.StatusTooManyRequests)
}
