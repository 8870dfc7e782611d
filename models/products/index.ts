/**
 * Complete products built from the other models: a flash sale shop, a sale of several articles, caller ID, chat, dating-app matching, online chess
 * and lift dispatch. Each is a short file that reads as its architecture. One call creates all its nodes and returns
 * those that clients call and that faults can target.
 *
 * Each product documents its guarantees and what it leaves out. Its options can select a naive design that breaks a
 * guarantee, and bundled scenarios show both versions.
 * @module orrery/models/products
 */
export { articleSale, type ArticleSale, type ArticleSaleOptions } from './article-sale.ts';
export {
  callerIdentification,
  type CallerIdentification,
  type CallerIdentificationOptions,
} from './caller-identification.ts';
export { chat, type Chat, type ChatOptions } from './chat.ts';
export { messagePosition } from './chat-delivery.ts';
export { CHATS, receiptKey, type ChatCommand, type Mark, type ChatMessage } from './chat-events.ts';
export { deliveryStatus, type ChatHistory, type ShownMessage } from './chat-history.ts';
export { chessClub, type ChessClub, type ChessClubOptions } from './chess-club.ts';
export { chessPlayer, type ChessPlayerOptions } from './chess-player.ts';
export {
  chessServer,
  type ChessGame,
  type ChessMove,
  type ChessProtocol,
  type ChessServerOptions,
  type ChessState,
} from './chess-server.ts';
export { flashSaleShop, type FlashSaleShop, type FlashSaleShopOptions } from './flash-sale-shop.ts';
export { floorsInOrder, lift, type LiftOptions, type LiftOrder, type LiftState } from './lift.ts';
export { liftDispatch, type LiftDispatch, type LiftDispatchOptions } from './lift-dispatch.ts';
export { matching, type Matching, type MatchingOptions } from './matching.ts';
export type { Geography } from './nearby-people.ts';
export { pairOf, PAIRS, type SwipeCommand } from './pair-events.ts';
export { swiper, type SwiperOptions, type SwiperState } from './swiper.ts';
