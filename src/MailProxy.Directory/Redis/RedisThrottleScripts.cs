namespace MailProxy.Directory.Redis;

// mailproxy:visitor:H   a hash for a user at one address:
//                       n = the count of wrong passwords, at = the time of this count, turn = the earliest time of the next attempt,
//                       p0 to p7 = bits of the last wrong passwords, i = the total number of wrong passwords,
//                       own = the number of wrong passwords since the user's last login, in = the time of that login,
//                       back = a password that was refused without being checked
// mailproxy:trying:H    a sorted set with the passwords that are being checked for a user at one address;
//                       the prefix "w" marks a password whose attempt must wait; the score is the time when the entry expires
// mailproxy:from:H      a hash for an address: n, at and turn as above, r = the number of users who logged in from there,
//                       t = the number of running attempts, tt = the time when the last one began
// mailproxy:guessed:H   a hash for a user at all addresses: n, at, turn, t and tt as above,
//                       new = the earliest time of the next attempt from a new address
// mailproxy:guessed:H:trying   like "trying", with the passwords that are counted in the user's t
// mailproxy:pardon:H    the time when an operator unblocked a user or an address

// The parameters of Turn, Failed, CameIn and Ended:
// KEYS      visitor, trying, from, guessed, pardon (for the user), pardon (for the address), the user's trying
// ARGV 1    the bits of the password's hash
//      2    1 if the client has an address
//      3    1 if this node knows that the user has logged in from this address
//      4    a random number from 0 to 1
//      5    1 if the attempt is counted as running
//      6-17 the limits, in the order in which RedisThrottle's constructor lists them
//      18   the current time, or an empty text to use the Redis server's clock
//      19   how much a wrong password adds to the count n in the key "visitor"
//      20   bits of the password's hash that are the same at all addresses
//      21   1 if the attempt is not counted in the user's t, because another one with its password was

/// <summary>
/// Lua scripts for Redis 5 and later. The scripts limit wrong passwords by the same rules as <see cref="MailProxy.Directory.Pipeline.Throttle.LoginThrottle"/>.
/// Redis runs each script atomically. All times are in milliseconds of the Redis server's clock. Each key expires some time after it was last written.
/// </summary>
internal static class RedisThrottleScripts
{
    private const string Common = """
        local time = redis.call('TIME')
        local now = tonumber(ARGV[18]) or time[1] * 1000 + math.floor(time[2] / 1000)
        local guess, hasAddress, isKnown, isCounted = ARGV[1], ARGV[2] == '1', ARGV[3] == '1', ARGV[5] == '1'
        local free, freeKnown, fromFree, userFree = tonumber(ARGV[6]), tonumber(ARGV[7]), tonumber(ARGV[8]), tonumber(ARGV[9])
        local byVisitor, byUser, byShare = tonumber(ARGV[10]), tonumber(ARGV[11]), tonumber(ARGV[12])
        local patience, first, longest, memory, known = tonumber(ARGV[13]), tonumber(ARGV[14]), tonumber(ARGV[15]), tonumber(ARGV[16]), tonumber(ARGV[17])
        local weight = tonumber(ARGV[19])
        local userGuess, hasJoined = ARGV[20], ARGV[21] == '1'
        local function number(text) return tonumber(text or '0') end
        local function count(n, at, rate) return math.max(0, number(n) - (now - number(at)) * rate) end
        local function keep(key, span) if redis.call('PTTL', key) < span then redis.call('PEXPIRE', key, span) end end
        local pardon = math.max(number(redis.call('GET', KEYS[5])), number(redis.call('GET', KEYS[6])))
        local v = redis.call('HMGET', KEYS[1], 'n', 'at', 'turn', 'i', 'own', 'in', 'back', 'p0', 'p1', 'p2', 'p3', 'p4', 'p5', 'p6', 'p7')
        if number(v[2]) <= pardon then v[1] = false v[3] = false end
        local isWrong = false
        for i = 8, 15 do if v[i] == guess then isWrong = true end end
        isKnown = hasAddress and (isKnown or (v[6] and now - number(v[6]) < known))
        local a = hasAddress and redis.call('HMGET', KEYS[3], 'n', 'at', 'turn', 'r', 't', 'tt') or {}
        local residents = number(a[4])
        local aFree = fromFree + 3 * residents
        local aRate = aFree * byShare
        local aCount = count(a[1], a[2], aRate)
        local function add(key, n, rate, more, most)
          redis.call('HSET', key, 'n', string.format('%.6f', math.min(most, math.max(0, n + more))), 'at', now)
          keep(key, memory)
        end
        local function leave()
          redis.call('ZREM', KEYS[2], guess, 'w' .. guess)
          if isCounted then
            if hasAddress and redis.call('HINCRBY', KEYS[3], 't', -1) < 0 then redis.call('HSET', KEYS[3], 't', 0) end
            if not hasJoined then
              redis.call('ZREM', KEYS[7], userGuess)
              if redis.call('HINCRBY', KEYS[4], 't', -1) < 0 then redis.call('HSET', KEYS[4], 't', 0) end
            end
            if hasAddress then keep(KEYS[3], memory) end
            keep(KEYS[4], memory)
          end
        end

        """;

    /// <summary>
    /// Begins an attempt. Returns four numbers. The first is the reason for a refusal, or 0 if the attempt is allowed. The second is the time to wait, in
    /// milliseconds. The third is the later ARGV 21. The fourth is 1 if the attempt is counted as running.
    /// </summary>
    public const string Turn = Common + """
        local chance = tonumber(ARGV[4])
        local function take(key, field, turn, apart)
          local wait = number(turn) - now
          if wait <= 1 then wait = 0 end
          if wait > patience then return nil end
          redis.call('HSET', key, field, string.format('%.0f', now + wait + apart))
          keep(key, memory)
          return wait
        end
        redis.call('ZREMRANGEBYSCORE', KEYS[2], '-inf', now)
        local isTried = redis.call('ZSCORE', KEYS[2], guess)
        local function begin(wait)
          redis.call('ZADD', KEYS[2], now + 60000, wait > 0 and 'w' .. guess or guess)
          redis.call('PEXPIRE', KEYS[2], 60000)
        end
        local isProof, isBusy = weight < 1, false
        local function visit(free)
          local wait = 0
          if not isWrong and not isTried then
            local running = redis.call('ZCARD', KEYS[2])
            local beyond = count(v[1], v[2], byVisitor) + (running + 1) * weight - free
            isBusy = isProof and beyond > 0 and beyond <= running * weight
            if isBusy then return nil end
            if beyond > 0 then
              local apart = 1 / byVisitor
              if beyond <= free then apart = math.min(longest, first * 2 ^ math.min(20, math.ceil(beyond) - 1)) * (0.5 + chance / 2) end
              wait = take(KEYS[1], 'turn', v[3], apart)
            end
          end
          return wait
        end
        if isKnown then
          local wait = visit(freeKnown)
          if wait then begin(wait) end
          return wait and {0, math.floor(wait + 0.5), 0, 0} or {isBusy and 5 or 1, 0, 0, 0}
        end
        local isGuessing = hasAddress and aCount + 1 > aFree
        if isTried or isWrong and not isGuessing then
          keep(KEYS[1], memory)
          return {0, 0, 0, 0}
        end
        local wait = 0
        if hasAddress then
          local trying = now - number(a[6]) < 60000 and number(a[5]) or 0
          if isGuessing then
            wait = take(KEYS[3], 'turn', a[3], 1 / aRate)
            if not wait then return {2, 0, 0, 0} end
          elseif aCount + trying + 1 > aFree then return {5, 0, 0, 0}
          elseif aCount > aFree / 2 then wait = math.min(1000, first) * (0.25 + chance / 4) end
          redis.call('HSET', KEYS[3], 't', trying + 1, 'tt', now)
          keep(KEYS[3], memory)
        end
        isCounted = true
        local isNew = (not v[4] and (not v[7] or v[7] == guess)) and not (hasAddress and residents == 0 and aCount >= free)
        local u = redis.call('HMGET', KEYS[4], 'n', 'at', 'turn', 'new', 't', 'tt')
        if number(u[2]) <= pardon then u[1] = false end
        local trying = now - number(u[6]) < 60000 and number(u[5]) or 0
        redis.call('ZREMRANGEBYSCORE', KEYS[7], '-inf', now)
        hasJoined = redis.call('ZADD', KEYS[7], 'NX', now + 60000, userGuess) == 0
        redis.call('PEXPIRE', KEYS[7], 60000)
        if hasJoined then trying = math.max(0, trying - 1) else redis.call('HSET', KEYS[4], 't', trying + 1, 'tt', now) end
        keep(KEYS[4], memory)
        local own = visit(free)
        if not own then leave() return {isBusy and 5 or 1, 0, 0, 0} end
        local turn = 0
        local room = userFree - (count(u[1], u[2], byUser) + 1)
        if trying > room then
          if isProof and room >= 0 then leave() return {5, 0, 0, 0} end
          if isNew then turn = take(KEYS[4], 'new', u[4], longest * (0.5 + chance / 2)) else turn = take(KEYS[4], 'turn', u[3], 1 / byUser) end
          if not turn then
            leave()
            redis.call('HSET', KEYS[1], 'back', guess)
            keep(KEYS[1], memory)
            return {3, 0, 0, 0}
          end
        end
        turn = math.max(turn, own)
        if turn > 0 then leave() end
        begin(turn)
        return {0, math.floor(math.max(wait, turn) + 0.5), hasJoined and 1 or 0, turn > 0 and 0 or 1}
        """;

    public const string Failed = Common + """
        leave()
        if isWrong then return 0 end
        redis.call('HSET', KEYS[1], 'p' .. (number(v[4]) % 8), guess)
        redis.call('HINCRBY', KEYS[1], 'i', 1)
        redis.call('HINCRBY', KEYS[1], 'own', 1)
        add(KEYS[1], count(v[1], v[2], byVisitor), byVisitor, weight, 2 * freeKnown)
        if hasAddress then add(KEYS[3], aCount, aRate, 1, 2 * aFree) end
        if not isKnown then
          local u = redis.call('HMGET', KEYS[4], 'n', 'at')
          if number(u[2]) <= pardon then u[1] = false end
          add(KEYS[4], count(u[1], u[2], byUser), byUser, 1, 2 * userFree)
        end
        return 0
        """;

    public const string CameIn = Common + """
        leave()
        if not hasAddress then return 0 end
        redis.call('HSET', KEYS[1], 'in', now, 'own', 0)
        redis.call('PEXPIRE', KEYS[1], known)
        local own = number(v[5])
        if own > 0 then
          add(KEYS[3], aCount, aRate, -own, 2 * aFree)
          if not isKnown then
            local u = redis.call('HMGET', KEYS[4], 'n', 'at')
            if number(u[2]) <= pardon then u[1] = false end
            add(KEYS[4], count(u[1], u[2], byUser), byUser, -own, 2 * userFree)
          end
        end
        if not isKnown and residents < 100000 then
          redis.call('HINCRBY', KEYS[3], 'r', 1)
          redis.call('PEXPIRE', KEYS[3], known)
        end
        return 0
        """;

    /// <summary>Ends an attempt without a result, for example because the directory did not answer.</summary>
    public const string Ended = Common + "leave() return 0";

    /// <summary>Forgets the wrong passwords that were counted for a user or an address, because an operator asked for it.</summary>
    /// <remarks>
    /// KEYS: (1) the key that records when the operator unblocked the user or address, (2) the count to clear. ARGV: the lifetime of the first key, in
    /// milliseconds.
    /// </remarks>
    public const string Pardon = """
        local time = redis.call('TIME')
        redis.call('SET', KEYS[1], time[1] * 1000 + math.floor(time[2] / 1000), 'PX', ARGV[1])
        return redis.call('HDEL', KEYS[2], 'n', 'at', 'turn', 'new')
        """;
}
