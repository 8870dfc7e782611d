import { describe, expect, test } from '@jest/globals';
import { World } from '../../../sim/world/world.ts';
import { CHATS, chat, matching, pairOf, PAIRS, messagePosition, type SwipeCommand } from '../../../models/index.ts';

const newWorld = (): World => new World({ seed: 'products' });

describe('invalid options of', () => {
  test.each([
    ['a chat', () => chat(newWorld(), { users: { ann: -1 } }), 'chat.users.ann'],
    ['a chat', () => chat(newWorld(), { users: {}, sorts: 'clock' as never }), 'chat.sorts'],
    ['a chat', () => chat(newWorld(), { users: {}, member: 'x' } as never), 'chat'],
    ['a chat', () => chat(newWorld(), { users: { ann: 1 }, followed: { club: ['anne'] } }), 'chat.followed.club'],
    ['matching', () => matching(newWorld(), { people: ['ann'] }), 'matching.people'],
    ['matching', () => matching(newWorld(), { people: ['ann', 'bob'], limit: 0 }), 'matching.limit'],
    ['matching', () => matching(newWorld(), { people: ['ann', 'bob'], phone: { likes: 2 } }), 'swiper.likes'],
  ])('%s are rejected with the field name (%#)', (_what, made, field) => {
    expect(made).toThrow(field);
  });
});

test.each([
  ['friends/3/ann', 'friends', 3],
  ['work/lunch/12/ann', 'work/lunch', 12],
  ['work/lunch/12/work/lunch', 'work/lunch', 12],
])('the message id %s gives its chat and position', (copy, name, place) => {
  expect(messagePosition(copy)).toEqual({ chat: name, place });
});

test('only members can send messages to a chat', () => {
  const say = { does: 'say', who: 'eve', text: 'hello' } as const;
  expect(() => CHATS.decide(new Set(['ann']), say)).toThrow('eve is not in this chat');
});

describe('the events of a pair', () => {
  /** Runs the commands in order and returns the types of the resulting events. */
  const after = (...commands: readonly (readonly [SwipeCommand['does'], string])[]): readonly string[] => {
    const pair = PAIRS.initial();
    return commands.flatMap(([does, by], version) => {
      const of = by === 'ann' ? 'bob' : 'ann';
      return PAIRS.decide(pair, { does, by, of }).map((event) => {
        PAIRS.apply(pair, { ...event, id: `${version}`, stream: pairOf(by, of), version, position: version, at: 0 });
        return event.type;
      });
    });
  };

  test('the second like creates one match', () => {
    expect(after(['like', 'ann'], ['like', 'bob'], ['like', 'ann'])).toEqual(['liked', 'liked', 'matched', 'liked']);
  });

  test('an undone like creates no match', () => {
    expect(after(['like', 'ann'], ['undo', 'ann'], ['like', 'bob'])).toEqual(['liked', 'undone', 'liked']);
  });

  test('a match cannot be undone', () => {
    expect(() => after(['like', 'ann'], ['like', 'bob'], ['undo', 'ann'])).toThrow('have already matched');
  });
});
