import { Body, Controller, Param, Post } from '@nestjs/common';
import { Order, Unit } from '@common/item';
import { StockService } from './stock.service';

@Controller('stock')
export class StockController {
  constructor(private readonly stock: StockService) {}

  @Post(':unit')
  take(@Param('unit') unit: Unit, @Body() order: Order) {
    // Only a compiler that reads the imported file knows that the enum is a string.
    const types: { name: string }[] = Reflect.getMetadata('design:paramtypes', this, 'take');
    return `${this.stock.take(order.amount)} ${unit} ${types.map(({ name }) => name).join()}`;
  }
}
