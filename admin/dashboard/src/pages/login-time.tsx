import { call } from "../api/call";
import { useAsked } from "../api/use";
import { t } from "../text";
import { duration, num } from "../text/format";
import { Notice, Problem } from "../ui";

/** Most clients wait this long for CONNACK. */
const PATIENCE_SECONDS = 10;

/** Warns if slow password hashes would keep the fleet waiting after a restart. */
export function LoginTimeNotice() {
  const time = useAsked((signal) => call("GET /users/login-time", { signal }), []);
  if (time.failure) {
    return <Problem of={time.failure} />;
  }
  if (!time.data || time.data.seconds < PATIENCE_SECONDS || time.data.slowUsers === 0) {
    return null;
  }
  return <Notice>{t().access.users.loginTime(duration(time.data.seconds), num(time.data.slowUsers))}</Notice>;
}
