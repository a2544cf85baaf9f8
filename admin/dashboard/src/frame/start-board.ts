import { call } from "../api/call";
import { useAsked } from "../api/use";
import { at, go, route } from "../route";

/** A visit that begins at the root goes on to the start board, if there is one. */
export function useStartBoard(): void {
  useAsked(async (signal) => {
    const first = route.peek();
    if (first.path === "/" && first.query.size === 0) {
      const name = (await call("GET /boards", { signal })).items.find((one) => one.start)?.name;
      if (name && route.peek() === first) {
        go(at("/boards/:name", { name }), "replace");
      }
    }
  }, []);
}
